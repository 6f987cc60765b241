/**
 * Notices a _sweep_: a request to stop that its sender gives to every process of a service, as systemd does.
 *
 * No process can see another's signals, and the guard's own prove nothing, because `pkill node` reaches the guard and
 * may miss the command. So the guard starts a sentinel beside the command: an idle shell with the same parent, and a
 * name that nobody asks for. A signal that reaches both the guard and the sentinel was sent to all.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";
import { ENDING_SIGNALS, type EndingSignal, exitCodeOf } from "./signals.ts";

/**
 * Waits for a line, and exits at a signal, because dying of SIGQUIT would dump a core. If its input ends without a line,
 * the guard is dead. The member may have died with it while it held a signal back, so the script kills the group.
 */
const SCRIPT = [
  ...ENDING_SIGNALS.map((name) => `trap "exit ${exitCodeOf(name)}" ${name.slice("SIG".length)}`),
  'trap "" HUP USR1 USR2',
  "printf sentinel >/proc/self/comm",
  `read line || kill -s KILL -- -${process.pid}`,
].join("; ");

/** One sentinel of the guard that runs this code. */
export class Sentinel {
  /** Resolves once it is gone, with the signal that ended it, if any. Without a shell it resolves at once. */
  readonly ended: Promise<EndingSignal | undefined>;
  #child: ChildProcess | undefined;

  constructor() {
    this.ended = new Promise<number | null>((resolve, reject) => {
      // Outside the command's process group, it does not get the signals that `exec` forwards.
      this.#child = spawn("/bin/sh", ["-c", SCRIPT], { detached: true, stdio: ["pipe", "ignore", "ignore"], env: {} });
      this.#child.on("error", reject).on("exit", (code, signal) => resolve(signal ? exitCodeOf(signal) : code));
      this.#child.stdin?.on("error", () => {});
    }).then((code) => ENDING_SIGNALS.find((name) => exitCodeOf(name) === code), () => undefined);
  }

  /** Lets it end. A signal that was sent to it before this call still shows in `ended`, however busy the machine is. */
  dismiss(): void {
    if (this.#child?.stdin?.writable) this.#child.stdin.end("\n");
    if (this.#child?.pid !== undefined) this.#child.kill("SIGCONT");
  }
}
