/**
 * Long-running programs, each with its own log file.
 *
 * @module
 */

import { sleep } from "../harness/waiting.ts";
import { sendSignal } from "../base/signals.ts";

/** Maximum wait for a killed process to exit, in ms. */
const STOP_TIMEOUT = 15_000;

/** A running program. */
export class Daemon {
  readonly #child: Deno.ChildProcess;
  readonly #name: string;
  readonly #log: string;

  /** Starts the program. A shell redirects its output to a file, so there is no pipe to drain. */
  constructor(folder: string, name: string, command: readonly string[]) {
    this.#name = name;
    this.#log = `${folder}/${name}.log`;
    const [program = "", ...args] = command;
    this.#child = new Deno.Command("/bin/sh", {
      args: ["-c", 'log="$1"; shift; exec "$@" >>"$log" 2>&1', "sh", this.#log, program, ...args],
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
  }

  get pid(): number {
    return this.#child.pid;
  }

  /** Waits until the condition holds. Rejects with the log's tail after `ms`. */
  async until(what: string, condition: () => Promise<boolean>, ms = 60_000): Promise<void> {
    const end = performance.now() + ms;
    while (!await condition()) {
      if (performance.now() > end) {
        const log = await Deno.readTextFile(this.#log).catch(() => "");
        throw new Error(
          `${this.#name}: timed out after ${ms} ms waiting until ${what}:\n${log.split("\n").slice(-20).join("\n")}`,
        );
      }
      await sleep(200);
    }
  }

  /** Kills the process and waits up to 15 s for it to exit. */
  async kill(): Promise<void> {
    sendSignal(this.#child, "SIGKILL");
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<void>((resolve) => timer = setTimeout(resolve, STOP_TIMEOUT));
    await Promise.race([this.#child.status, late]);
    clearTimeout(timer);
  }
}
