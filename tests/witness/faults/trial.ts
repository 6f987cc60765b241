/**
 * One client in one scene: its calls, its members, and the count of its connections.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { StoreClient } from "../../../src/jobs/records/client.ts";
import { Democracy } from "../../../mod.ts";
import { schedule } from "../../../src/jobs/mod.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";
import { join } from "../url_support.ts";
import type { Client, Opened, Seat } from "./store.ts";

/** How long any outcome may take on an overloaded machine, in ms. */
const PATIENCE = 60_000;
/** How long the first try of a call may take, in ms. Later ones get longer. */
const CALL_TIME = 5000;
/** How long connections may take to close, in ms. After 30 s, MinIO would close a leaked one by itself. */
const CLOSING_TIME = 20_000;
/** A server notices a close a moment late, so a count must last for this many looks. */
const LOOKS = 4;

export class Trial implements AsyncDisposable {
  readonly seat: Seat;
  readonly client: Client;
  readonly warnings: string[] = [];
  readonly errors: string[] = [];
  /** The highest lasting count of the store object's connections. */
  peak = 0;
  /** How many connections do not count, such as the application's. */
  apart = 0;
  /** What the scene has measured, for the report. */
  readonly figures: string[] = [];
  readonly #opened: Opened;
  readonly #members = new AsyncDisposableStack();
  readonly #looks: { readonly held: number; readonly busy: number }[] = [];
  #application: { readonly settings: unknown } | undefined;
  #isEnded = false;

  constructor(seat: Seat, client: Client, opened: Opened) {
    this.seat = seat;
    this.client = client;
    this.#opened = opened;
  }

  /** Takes the server's list. The relay also sees connections that have not logged in, or that lead elsewhere. */
  count(sessions: readonly { readonly isBusy: boolean }[]): void {
    const held = Math.max(sessions.length, this.seat.relay.open().length) - this.apart;
    this.#looks.push({ held, busy: sessions.filter(({ isBusy }) => isBusy).length });
    if (this.#looks.length < LOOKS) return;
    this.peak = Math.max(this.peak, Math.min(...this.#looks.slice(-LOOKS).map(({ held }) => held)));
  }

  /** Lets the application connect, so that its connections count apart. */
  async startApplication(): Promise<void> {
    if (this.#opened.use === undefined) return;
    this.#application = { settings: await this.#retry("the application connects", this.#opened.use) };
    if (!this.client.isShared) this.apart = this.seat.relay.open().length;
  }

  /** Attaches a member that makes no calls of its own, and waits until the store works. */
  async join(): Promise<void> {
    const member = this.#members.use(await join(this.#opened.witness, this.seat.name));
    await this.write([this.seat.name]);
    this.warnings.push(...member.warnings);
  }

  /** Starts a real member with a schedule. The result waits until it leads and fires again. */
  startMember(): () => Promise<void> {
    const democracy = new Democracy({
      ...{ cluster: this.seat.name, source: "127.0.0.1:0", witness: this.#opened.witness, isolation: "none" },
      ...{ patient: false, interval: 1000, timeout: 3000, outage: 9000, signals: [], handOverOnExit: false },
      logger: {
        debug() {},
        info() {},
        warn: (text) => this.warnings.push(text),
        error: (text) => this.errors.push(text),
      },
    });
    this.#members.defer(() => democracy.close());
    let latest = 0;
    schedule(democracy, "tick", "*/2 * * * * *", ({ at }) => latest = at.getTime());
    return () => {
      const now = Date.now();
      return this.until("the member leads and its job runs", () => latest > now && democracy.isLeader());
    };
  }

  /** Returns the keys of some jobs. */
  keys(kind: string, length: number): string[] {
    return Array.from({ length }, (_, index) => `${this.seat.name}/jobs/${kind}-${index}`);
  }

  read(key: string, ms = CALL_TIME): Promise<string | undefined> {
    return this.#opened.witness.read(key, AbortSignal.timeout(ms));
  }

  swap(key: string, expected: string | undefined, next: string, ms = CALL_TIME): Promise<boolean> {
    return this.#opened.witness.swap(key, expected, next, AbortSignal.timeout(ms));
  }

  /** Creates a key as a job does, under the backoff that all jobs share. */
  putAsJob(key: string, ms: number): Promise<unknown> {
    return StoreClient.withoutMember(this.#opened.witness).put(key, undefined, "text", {
      signal: AbortSignal.timeout(ms),
    });
  }

  /** Writes all keys at once, and tries each until it works. */
  async write(keys: readonly string[], text: string = crypto.randomUUID()): Promise<void> {
    const write = async (key: string, ms: number) => assert(await this.swap(key, await this.read(key, ms), text, ms));
    await Promise.all(keys.map((key) => this.#retry(`${key} is written`, (ms) => write(key, ms))));
  }

  /** Notes how long `work` takes. */
  async time(what: string, work: Promise<unknown>): Promise<void> {
    const start = performance.now();
    await work;
    this.figures.push(`${what} in ${((performance.now() - start) / 1000).toFixed(1)} s`);
  }

  until(what: string, condition: () => boolean, ms = PATIENCE): Promise<void> {
    return until(what, condition, ms, 200);
  }

  /** Waits for a new look that finds at most so many connections. */
  fallsTo(most: number, kind: "held" | "busy", ms = CLOSING_TIME): Promise<void> {
    const from = this.#looks.length + 1;
    return this.until(
      `at most ${most} connections are ${kind}`,
      () => this.#looks.slice(from).some((look) => look[kind] <= most),
      ms,
    );
  }

  /** Closes the members, and checks what must hold after every scene. */
  async finish(isClientLost: boolean, hasLent: boolean): Promise<void> {
    // The latest count must have the time to last.
    const looks = this.#looks.length + LOOKS;
    await this.until("the connections are counted", () => this.#looks.length >= looks);
    await this.#members.disposeAsync();
    assert(this.peak <= 4, `it held ${this.peak} connections`);
    // Two borrowed calls at once make the application's pool grow. What they have given back is the application's.
    if (hasLent) this.apart = Math.max(this.apart, this.#opened.idle?.() ?? 0);
    if (!this.client.isShared) await this.time("closed", this.fallsTo(0, "held"));
    if (this.#application === undefined) return;
    if (!isClientLost) {
      assertEquals(await this.#retry("the application's client works", this.#opened.use!), this.#application.settings);
    }
    await this[Symbol.asyncDispose]();
    this.apart = 0;
    await this.fallsTo(0, "held");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isEnded) return;
    this.#isEnded = true;
    await this.#members.disposeAsync();
    // After a failed scene, the client may wait for ever for a call.
    await Promise.race([this.#opened.end?.(), sleep(CALL_TIME)]);
  }

  async #retry<Value>(what: string, attempt: (ms: number) => Promise<Value>): Promise<Value> {
    let failure: unknown;
    for (const start = performance.now(); performance.now() < start + PATIENCE; await sleep(250)) {
      const ms = Math.ceil(Math.max(CALL_TIME, performance.now() - start));
      try {
        return await Promise.race([attempt(ms), sleep(2 * ms).then(() => Promise.reject("no answer"))]);
      } catch (error) {
        failure = error;
      }
    }
    throw new Error(`Timed out waiting until ${what}: ${failure}`);
  }
}
