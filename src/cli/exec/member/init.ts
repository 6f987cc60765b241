/**
 * Support for running as PID 1 in a container. PID 1 adopts orphaned processes, which keep their PIDs as zombies until
 * they are reaped. Node and Deno reap only children that they spawned, but a shell reaps all of them. If possible, this
 * process replaces itself with a shell, which then starts the program again.
 *
 * @module
 */

import { accessSync, constants, readFileSync } from "node:fs";
import process from "node:process";

/** Replaces this process with another program and never returns. Deno lacks it. */
type Execve = (file: string, args: readonly string[], env: Readonly<Record<string, string | undefined>>) => never;

const SHELL = "/bin/sh";

/** A variable that tells the restarted program that its parent is the shell. */
const RESTARTED = "DEMOCRACY_RESTARTED_BY_INIT";

/**
 * A script that forwards signals, reaps children and exits with the program's exit code. On a terminal, keyboard
 * signals reach the program directly, and PID 1 ignores signals that it has no handler for.
 *
 * The input goes through descriptor 3, because dash and BusyBox replace a background command's descriptor 0 with
 * `/dev/null` before they apply its redirections.
 */
const INIT = `
exec 3<&0
"$@" <&3 3<&- & program=$!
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
 * In the program that the shell has restarted, restores the environment. Does nothing in any other process.
 */
export function yieldToInit(tell: (message: string) => void): void {
  if (process.env[RESTARTED] !== undefined && process.ppid === 1) restoreEnvironment(tell);
  if (process.pid !== 1) return;
  const execve: unknown = Reflect.get(process, "execve");
  if (isExecve(execve) && isExecutable(SHELL)) {
    Reflect.apply(execve, process, [SHELL, initArguments(), { ...process.env, [RESTARTED]: "1" }]);
  }
  tell(
    "This is process 1, and cannot reap orphaned processes, so they remain as zombies. Start the container " +
      "with an init (docker run --init, or shareProcessNamespace: true in a pod), or with Node and /bin/sh",
  );
}

/**
 * Undoes the shell's changes: it may drop names such as `spring.profiles.active`, and sets others, such as `IFS`. The
 * kernel still has the variables that the shell was given. A copy in the arguments would show in `ps`, and a copy in
 * other variables could exceed the kernel's limits on their size.
 */
function restoreEnvironment(tell: (message: string) => void): void {
  try {
    const given = parentEnvironment();
    for (const name of Object.keys(process.env)) if (!given.has(name)) delete process.env[name];
    for (const [name, value] of given) if (process.env[name] !== value) process.env[name] = value;
  } catch {
    tell(
      "Cannot read the variables of process 1 from /proc, so the command may lack those with a dot or a dash in " +
        "their names. Mount /proc, or start the container with an init (docker run --init)",
    );
  }
  delete process.env[RESTARTED];
}

function parentEnvironment(): ReadonlyMap<string, string> {
  // If `/proc` belongs to an outer PID namespace, `/proc/1` is not the shell.
  const [, parent] = /^PPid:\s*(\d+)$/mu.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
  const entries = readFileSync(`/proc/${parent}/environ`, "utf8").matchAll(/([^=\0]*)=([^\0]*)/gu);
  const given = new Map(Array.from(entries, ([, name = "", value = ""]) => [name, value]));
  if (!given.has(RESTARTED)) throw new Error("The parent's environment is hidden or incomplete");
  return given;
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
