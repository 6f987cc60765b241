/**
 * A process that takes part in an election, seen from outside.
 *
 * @module
 */

import { Conversation } from "../../../support/harness/conversation.ts";
import { until } from "../../../support/harness/waiting.ts";
import type { Program } from "./contender.ts";
import { Child } from "../../../support/harness/child.ts";

/** The result of a member's leadership check. */
export interface Answer {
  /** The time in Unix ms. */
  readonly at: number;
  readonly leads: boolean;
  /** Whether the process had just resumed from a pause. */
  readonly woke: boolean;
}

/** A member's own counters. */
export interface Status {
  /** Packets sent since it started. */
  readonly sent: number;
  /** The number of shards that it owns, if it has any to spread. */
  readonly shards?: number;
}

/** Time allowed for starting or replying, in ms, sized for a busy machine. */
const REPLY_TIMEOUT = 30_000;
/** Graceful shutdown timeout in ms. */
const FAREWELL = 10_000;
/** Characters of stderr to keep. */
const KEPT_COMPLAINT = 2000;

/** One member. */
export class Rival extends Child {
  /** In chronological order. */
  readonly answers: Answer[] = [];
  readonly #conversation = new Conversation("A member", (line) => void this.say(line));
  /** Undefined until it has started. */
  #offers: readonly string[] | undefined;

  constructor({ program, args }: Program) {
    super([program, ...args]);
    void this.over.then(() => this.#conversation.end(new Error(`A member has ended: ${this.#complaint}`)));
  }

  get #complaint(): string {
    return this.stderr.slice(-KEPT_COMPLAINT).trim();
  }

  /** Whether it last reported leading. */
  get leads(): boolean {
    return !this.isOver && this.answers.at(-1)?.leads === true;
  }

  /** Resolves once it has joined the election. */
  async started(timeout = REPLY_TIMEOUT): Promise<void> {
    await until("a member has started", () => this.#offers !== undefined || this.isOver, timeout);
    if (this.#offers === undefined) throw new Error(`A member exited before it joined: ${this.#complaint}`);
  }

  /** Stops polling, so that the process runs only the election. */
  async rest(): Promise<void> {
    await this.#conversation.ask({ name: "rest" }, REPLY_TIMEOUT);
  }

  /** Whether its system supports an optional command. */
  offers(command: "resign" | "status" | "isWhole"): boolean {
    return this.#offers?.includes(command) === true;
  }

  /** Makes it stop gracefully or resign. Resolves with the time at which it began, in Unix ms. */
  async call(command: "stop" | "resign"): Promise<number> {
    return await this.#conversation.ask({ name: command }, REPLY_TIMEOUT) as number;
  }

  /** Makes it end by an uncaught error or by `process.exit`, and waits until it is gone. */
  async fail(how: "throw" | "exit"): Promise<void> {
    await this.say(JSON.stringify({ name: how }));
    await this.gone();
  }

  /** Asks for its counters. */
  async status(): Promise<Status> {
    return await this.#conversation.ask({ name: "status" }, REPLY_TIMEOUT) as Status;
  }

  /** Asks whether it is ready, and knows at least three voters, all of which vote. */
  async isWhole(): Promise<boolean> {
    return await this.#conversation.ask({ name: "isWhole" }, REPLY_TIMEOUT) as boolean;
  }

  /** Sends a command that only one benchmark's members know. */
  async ask<Result>(name: string, values: object = {}): Promise<Result> {
    return await this.#conversation.ask({ name, ...values }, REPLY_TIMEOUT) as Result;
  }

  /** Sends a signal and returns the time in Unix ms. */
  override signal(name: Deno.Signal): number {
    const at = Date.now();
    super.signal(name);
    return at;
  }

  /** Waits until the process is gone; kills it if it takes too long. */
  async gone(): Promise<void> {
    await this.overWithin(FAREWELL);
  }

  protected override hear(line: string): void {
    const told = JSON.parse(line);
    if (told.ready === true) this.#offers = told.offers ?? [];
    else if ("reply" in told) this.#conversation.hear(told);
    else this.answers.push({ at: told.at, leads: told.leads, woke: told.woke });
  }
}
