/**
 * Notices a _sweep_: a request to stop that its sender gives to every process of a service, as systemd does.
 *
 * This code runs in the guard (guard.ts), the command's parent process. The guard cannot see which signals the command
 * gets, and its own prove nothing, because `pkill node` reaches the guard and may miss the command. So it starts a
 * sentinel beside the command: an idle shell, with a process name that nobody would select for a signal. A signal that
 * reaches both the guard and the sentinel was sent to all.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";
import type { ProcessId } from "../shared/proc.ts";
import { ENDING_SIGNALS, type EndingSignal, exitCodeOf } from "../shared/signals.ts";

/**
 * The sentinel's script. It waits for a line of input, which dismisses it. At a request to stop it exits with that
 * signal's exit code instead of dying of the signal, because SIGQUIT would dump a core. If its input ends without a
 * line, the guard has died. The member may be dead too, and then nothing else would stop the command, so the script
 * kills the command's process group.
 *
 * That would orphan the command's descendants before the member could find them. So the script first freezes the group
 * and kills them itself, if its arguments, a pid and a start, still name the command.
 */
const SCRIPT = [
  ...ENDING_SIGNALS.map((name) => `trap "exit ${exitCodeOf(name)}" ${name.slice("SIG".length)}`),
  'trap "" HUP USR1 USR2',
  "printf sentinel >/proc/self/comm",
  "read line && exit",
  `kill -s STOP -- -${process.pid}`,
  "end() { kill -s STOP $1",
  "for file in /proc/$1/task/*/children; do pids=; read pids <$file; for pid in $pids; do end $pid; done; done",
  "kill -s KILL -- -$1; kill -s KILL $1; }",
  '[ $# = 2 ] && read -r stat </proc/$1/stat && case $stat in *" 0 $2 "*) end $1; esac',
  `kill -s KILL -- -${process.pid}`,
].join("; ");

/** One sentinel of the guard that runs this code. */
export class Sentinel {
  /**
   * Resolves once the sentinel has exited, with the signal that ended it, if any. On a system without a shell it
   * resolves at once.
   */
  readonly ended: Promise<EndingSignal | undefined>;
  #child: ChildProcess | undefined;

  constructor(command: ProcessId | undefined) {
    const args = ["-c", SCRIPT, "sh", ...command ? [String(command.pid), String(command.start)] : []];
    this.ended = new Promise<number | null>((resolve, reject) => {
      // `detached` keeps the sentinel out of the command's process group, so it does not get the signals that `exec`
      // forwards.
      this.#child = spawn("/bin/sh", args, { detached: true, stdio: ["pipe", "ignore", "ignore"], env: {} });
      this.#child.on("error", reject).on("exit", (code, signal) => resolve(signal ? exitCodeOf(signal) : code));
      this.#child.stdin?.on("error", () => {});
    }).then((code) => ENDING_SIGNALS.find((name) => exitCodeOf(name) === code), () => undefined);
  }

  /**
   * Tells the sentinel to exit. A signal that was sent to it before this call still shows in `ended`, however busy the
   * machine is.
   */
  dismiss(): void {
    if (this.#child?.stdin?.writable) this.#child.stdin.end("\n");
    if (this.#child?.pid !== undefined) this.#child.kill("SIGCONT");
  }
}
