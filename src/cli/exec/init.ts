/**
 * Support for running as PID 1 in a container. PID 1 adopts orphaned processes, which keep their PIDs as zombies until
 * they are reaped. Node and Deno reap only children that they spawned, but a shell reaps all of them. If possible, this
 * process replaces itself with a shell, which then starts the program again.
 *
 * @module
 */

import { accessSync, constants } from "node:fs";
import process from "node:process";

/** Replaces this process with another program and never returns. Available in Node 22.15 and later, but not in Deno. */
type Execve = (file: string, args: readonly string[], env: Readonly<Record<string, string | undefined>>) => never;

const SHELL = "/bin/sh";

/**
 * A script that forwards signals, reaps children and exits with the program's exit code. On a terminal, keyboard
 * signals reach the program directly, and PID 1 ignores signals that it has no handler for.
 */
const INIT = `
"$@" <&0 & program=$!
signals="HUP TERM USR1 USR2"
[ -t 0 ] || signals="$signals INT QUIT WINCH"
for signal in $signals; do trap "kill -$signal $program" "$signal"; done
wait "$program"; code=$?
while kill -0 "$program" 2>/dev/null; do wait "$program"; code=$?; done
if [ "$code" -gt 128 ]; then wait "$program" 2>/dev/null; last=$?; [ "$last" -eq 127 ] || code=$last; fi
exit "$code"`;

/** Returns the shell arguments that rerun this program with its original arguments. */
export function initArguments(): readonly string[] {
  return ["sh", "-c", INIT, "sh", process.execPath, ...process.execArgv, ...process.argv.slice(1)];
}

/**
 * If this process is PID 1, replaces it with a shell and never returns. Suggests alternatives if that is not possible.
 * Does nothing for any other PID.
 */
export function yieldToInit(tell: (message: string) => void): void {
  if (process.pid !== 1) return;
  const execve: unknown = Reflect.get(process, "execve");
  if (isExecve(execve) && isExecutable(SHELL)) Reflect.apply(execve, process, [SHELL, initArguments(), process.env]);
  tell(
    "This is process 1, and cannot reap orphaned processes, so they remain as zombies. Start the container " +
      "with an init (docker run --init, or shareProcessNamespace: true in a pod), or with Node 22.15 or newer and /bin/sh",
  );
}

function isExecve(value: unknown): value is Execve {
  return typeof value === "function";
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
