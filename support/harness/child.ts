/**
 * A child process that a test or a script follows.
 *
 * @module
 */

import { sendSignal } from "../base/signals.ts";

/** Starts a program, and keeps what it prints. Its three streams are pipes by default. Disposal kills it. */
export class Child implements AsyncDisposable {
  readonly pid: number;
  /** Stays empty if there is a `hear`. */
  stdout = "";
  stderr = "";
  /** Resolves once it has exited, and all its output is here. */
  readonly over: Promise<Deno.CommandStatus>;
  /** Resolves even if its own children hold the pipes open. */
  protected readonly exited: Promise<Deno.CommandStatus>;
  isOver = false;
  readonly #process: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>> | undefined;

  constructor([program = "", ...args]: readonly string[], options: Deno.CommandOptions = {}) {
    const all = { args, stdin: "piped", stdout: "piped", stderr: "piped", ...options } as const;
    // On Windows, Deno can panic at the end of a pipe of node:child_process: tokio-rs/mio#1819.
    this.#process = new Deno.Command(program, all).spawn();
    this.pid = this.#process.pid;
    this.exited = this.#process.status;
    this.#input = all.stdin === "piped" ? this.#process.stdin.getWriter() : undefined;
    const reads = (["stdout", "stderr"] as const).map((stream) => all[stream] === "piped" && this.#read(stream));
    this.over = Promise.all([this.exited, ...reads]).then(async ([status]) => {
      await this.closeInput();
      this.isOver = true;
      return status;
    });
  }

  /** Takes each whole line of stdout. A killed process may leave half a line, which is dropped. */
  protected hear?(line: string): void;

  /** Writes a line to its stdin, unless that is closed. */
  async say(line: string): Promise<void> {
    await this.#input?.write(new TextEncoder().encode(`${line}\n`)).catch(() => {});
  }

  async closeInput(): Promise<void> {
    await this.#input?.close().catch(() => {});
  }

  signal(name: Deno.Signal): void {
    sendSignal(this.#process, name);
  }

  /** Waits until it is over, and kills it after `ms`. */
  async overWithin(ms: number): Promise<Deno.CommandStatus> {
    const limit = setTimeout(() => this.signal("SIGKILL"), ms);
    return await this.over.finally(() => clearTimeout(limit));
  }

  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.over;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }

  async #read(stream: "stdout" | "stderr"): Promise<void> {
    let rest = "";
    for await (const text of this.#process[stream].pipeThrough(new TextDecoderStream())) {
      if (stream === "stderr" || this.hear === undefined) {
        this[stream] += text;
        continue;
      }
      const lines = (rest + text).split("\n");
      rest = lines.pop()!;
      for (const line of lines) this.hear(line);
    }
  }
}
