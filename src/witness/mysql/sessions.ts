/**
 * Queues calls for a few connections, each of which runs one statement at a time.
 *
 * @module
 */

import { clearTimeout, setTimeout } from "node:timers";
import type { JobSlots } from "../connection/call_queue.ts";
import type { MysqlSession, OpenSession } from "./driver.ts";

/** The server commits the writes of several connections together. */
const MOST_SESSIONS = 4;
/** How often idle connections other than the first are closed, in ms. */
const SESSION_IDLE_TIME = 10_000;

/** One connection is kept from jobs. */
export const MYSQL_SLOTS: JobSlots = { count: MOST_SESSIONS - 1, patience: 60_000 };

interface SessionCall {
  readonly signal: AbortSignal;
  /** Never rejects. */
  run(session: MysqlSession): Promise<void>;
  reject(error: unknown): void;
}

/** The connections of one link. */
export class MysqlSessions {
  readonly #open: OpenSession;
  readonly #all = new Set<MysqlSession>();
  readonly #waiting: SessionCall[] = [];
  #idle: MysqlSession[] = [];
  #isOpening = false;
  #isClosed = false;
  /** Why no connection could be opened. The link is then replaced, so the jobs that are queued for it need not try. */
  #failure: { readonly error: unknown } | undefined;
  /** Whether the server has refused a further connection. */
  #isAtLimit = false;
  #shrinking: ReturnType<typeof setTimeout> | undefined;

  constructor(open: OpenSession) {
    this.#open = open;
  }

  /** Runs `work` once a connection is free, unless `signal` has aborted by then. */
  run<Value>(signal: AbortSignal, work: (session: MysqlSession) => Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      const run = (session: MysqlSession): Promise<void> => work(session).then(resolve, reject);
      this.#waiting.push({ signal, run, reject });
      this.#dispatch();
    });
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#shrinking);
    for (const session of this.#all) this.#discard(session);
    this.#dispatch();
  }

  #dispatch(): void {
    if (this.#isClosed) return this.#rejectAll(new Error("the witness has closed its connections"));
    if (this.#failure !== undefined) return this.#rejectAll(this.#failure.error);
    while (this.#waiting.length > 0) {
      if (this.#idle.length === 0) return void this.#grow();
      const call = this.#waiting.shift()!;
      if (call.signal.aborted) call.reject(call.signal.reason);
      else void this.#serve(call, this.#idle.pop()!);
    }
  }

  async #serve(call: SessionCall, session: MysqlSession): Promise<void> {
    await call.run(session);
    if (this.#all.has(session)) this.#idle.push(session);
    this.#dispatch();
  }

  async #grow(): Promise<void> {
    if (this.#isOpening || this.#all.size >= (this.#isAtLimit ? 1 : MOST_SESSIONS)) return;
    this.#isOpening = true;
    try {
      let session: MysqlSession | undefined = undefined;
      session = await this.#open(() => session && this.#discard(session));
      this.#all.add(session);
      this.#idle.push(session);
      if (this.#isClosed) this.#discard(session);
      else this.#shrinkLater();
    } catch (error) {
      this.#isAtLimit = this.#all.size > 0;
      if (!this.#isAtLimit && this.#waiting.length > 0) this.#failure = { error };
    }
    this.#isOpening = false;
    this.#dispatch();
  }

  #shrinkLater(): void {
    clearTimeout(this.#shrinking);
    if (this.#all.size <= 1) return;
    this.#shrinking = setTimeout(() => {
      for (const session of this.#idle.slice(1)) this.#discard(session);
      this.#shrinkLater();
    }, SESSION_IDLE_TIME).unref();
  }

  #discard(session: MysqlSession): void {
    if (!this.#all.delete(session)) return;
    this.#idle = this.#idle.filter((each) => each !== session);
    session.close();
  }

  #rejectAll(error: unknown): void {
    for (const call of this.#waiting.splice(0)) call.reject(error);
  }
}
