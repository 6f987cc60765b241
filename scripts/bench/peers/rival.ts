/**
 * A process that takes part in an election, seen from outside.
 *
 * @module
 */

import { readLines } from "../../harness/lines.ts";
import { until } from "../../harness/waiting.ts";
import type { Program } from "./contender.ts";

/** The result of a member's leadership check. */
export interface Answer {
  /** The time in Unix ms. */
  readonly at: number;
  readonly leads: boolean;
  /** Whether the process had just resumed from a pause. */
  readonly woke: boolean;
}

/** Startup timeout in ms, sized for a busy machine. */
const START = 30_000;
/** Graceful shutdown timeout in ms. */
const FAREWELL = 10_000;
/** Characters of stderr to keep. */
const KEPT_COMPLAINT = 2000;

const encoder = new TextEncoder();

/** One member. */
export class Rival {
  readonly pid: number;
  /** In chronological order. */
  readonly answers: Answer[] = [];
  #isReady = false;
  #hasEnded = false;
  readonly #child: Deno.ChildProcess;
  readonly #stdin: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;
  readonly #over: Promise<void>;
  #complaint = "";

  constructor({ program, args }: Program) {
    this.#child = new Deno.Command(program, {
      args: [...args],
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.pid = this.#child.pid;
    this.#stdin = this.#child.stdin.getWriter();
    const reading = [this.#readAnswers(), this.#readComplaints()];
    this.#over = Promise.all([this.#child.status, ...reading]).then(() => {
      this.#hasEnded = true;
    });
  }

  /** Whether it last reported leading. */
  get leads(): boolean {
    return !this.#hasEnded && this.answers.at(-1)?.leads === true;
  }

  /** Resolves once it has joined the election. */
  async started(): Promise<void> {
    await until("a member has started", () => this.#isReady || this.#hasEnded, START);
    if (!this.#isReady) throw new Error(`A member ended before it took part: ${this.#complaint.trim()}`);
  }

  /** Stops polling, so that the process runs only the election. */
  async rest(): Promise<void> {
    await this.#stdin.write(encoder.encode("rest\n"));
  }

  /** Requests a graceful stop without waiting for it. Returns the request time in Unix ms. */
  async stop(): Promise<number> {
    const at = Date.now();
    await this.#stdin.write(encoder.encode("stop\n"));
    return at;
  }

  /** Sends a signal and returns the time in Unix ms. */
  signal(name: Deno.Signal): number {
    const at = Date.now();
    this.#child.kill(name);
    return at;
  }

  /** Waits until the process is gone; kills it if it takes too long. */
  async gone(): Promise<void> {
    const limit = setTimeout(() => this.#child.kill("SIGKILL"), FAREWELL);
    await this.#over;
    clearTimeout(limit);
    await this.#stdin.close().catch(() => {});
  }

  /** Kills the process and waits until it is gone. */
  async end(): Promise<void> {
    if (!this.#hasEnded) this.#child.kill("SIGKILL");
    await this.gone();
  }

  async #readAnswers(): Promise<void> {
    for await (const line of readLines(this.#child.stdout)) {
      const told = JSON.parse(line);
      if (told.ready === true) this.#isReady = true;
      else this.answers.push({ at: told.at, leads: told.leads, woke: told.woke });
    }
  }

  async #readComplaints(): Promise<void> {
    for await (const line of readLines(this.#child.stderr)) {
      this.#complaint = `${this.#complaint}${line}\n`.slice(-KEPT_COMPLAINT);
    }
  }
}
