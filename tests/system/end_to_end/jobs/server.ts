/**
 * What the processes call over HTTP: a store with compare-and-swap, and the work of their jobs.
 *
 * @module
 */

import { sleep } from "../../../../support/harness/waiting.ts";
import { readJobs } from "../../../../src/jobs/admin/listing.ts";
import type { Entry, Log } from "./log.ts";

export const JOBS_CLUSTER = "billing";

/** How long a run takes unless the test holds it, in ms. */
const RUN_TIME = 150;

/** A run that goes on until the test ends it. */
export interface Held extends Entry {
  release(): void;
}

interface Call extends Entry {
  readonly method: "read" | "swap" | "work";
  readonly key: string;
  readonly expected?: string;
  readonly next: string;
}

/** Listens on loopback, and logs each success that is stored. */
export class Server implements AsyncDisposable {
  /** The processes for which the store is away. */
  readonly refused: Set<string> = new Set();
  readonly #log: Log;
  readonly #texts = new Map<string, string>();
  readonly #recorded = new Set<string>();
  readonly #held: Held[] = [];
  #isHolding = false;
  readonly #http = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const call: Call = await request.json();
    if (call.method !== "work" && this.refused.has(call.name)) return new Response(null, { status: 503 });
    return Response.json({ result: await this.#answer(call) });
  });

  constructor(log: Log) {
    this.#log = log;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#http.addr.port}/`;
  }

  /** Waits for the next firing, and keeps it running. */
  holdRun(): Promise<Held> {
    const count = this.#held.length;
    this.#isHolding = true;
    return this.#log.until("a firing starts", () => this.#held[count]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isHolding = false;
    for (const { release } of this.#held) release();
    await this.#http.shutdown();
  }

  async #answer(call: Call): Promise<unknown> {
    if (call.method === "read") return this.#texts.get(call.key);
    if (call.method === "work") return await this.#work(call);
    if (this.#texts.get(call.key) !== call.expected) return false;
    this.#texts.set(call.key, call.next);
    await this.#logSuccesses();
    return true;
  }

  #work(run: Entry): Promise<void> {
    if (!this.#isHolding || run.at === null) return sleep(RUN_TIME);
    this.#isHolding = false;
    return new Promise((release) => this.#held.push({ ...run, release }));
  }

  async #logSuccesses(): Promise<void> {
    const texts = new Map(this.#texts);
    const store = { read: (key: string) => Promise.resolve(texts.get(key)), swap: () => Promise.resolve(false) };
    for (const { name: job, last } of await readJobs(store, JOBS_CLUSTER, new AbortController().signal)) {
      if (last?.outcome !== "succeeded" || this.#recorded.has(`${job} ${last.at}`)) continue;
      this.#recorded.add(`${job} ${last.at}`);
      this.#log.add({ type: "recorded", job, at: last.at });
    }
  }
}
