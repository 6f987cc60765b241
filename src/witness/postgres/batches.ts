/**
 * Puts calls that overlap into one statement, so that a burst of jobs takes one connection and few commits.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { codeOf } from "../../base/error_code.ts";
import { endsWithin } from "../../base/waits.ts";
import { isSplit } from "../../host/seams.ts";
import { type Action, BATCH, type Form, SINGLE } from "./statements.ts";

/** The most calls in one statement, and about the most characters. */
const BATCH_SIZE = { calls: 500, characters: 1_000_000 } as const;
/** How long calls wait for the statement before them, in ms. Its connection may hang, or its row may be locked. */
const BATCH_WAIT = 250;
/**
 * The errors that prove that a statement had no effect, and that one record can cause: bad data, a constraint, a limit, a
 * trigger, a conflict, row-level security, or a lock's time limit.
 */
const OF_ONE_RECORD = /^((22|23|54|P0)...|40001|40P01|42501|55P03)$/u;

/** One read or swap. */
export interface Call {
  readonly action: Action;
  readonly key: string;
  readonly next?: string;
  readonly expected?: string;
  readonly signal: AbortSignal;
}

/** Runs one statement, and returns its text. */
export type Send = (form: Form, action: Action, values: string[], signal: AbortSignal) => Promise<string | undefined>;

interface Waiting extends Call {
  resolve(text: string | undefined): void;
  reject(error: unknown): void;
}

/** Sends a call in a statement of its own. */
export function sendAlone(send: Send, { action, key, next, expected, signal }: Call): Promise<string | undefined> {
  return send(SINGLE, action, [key, next, expected].filter((value) => value !== undefined), signal);
}

/** A call never joins a statement that is under way, so it takes effect between its start and its answer. */
export class Batches {
  readonly #send: Send;
  readonly #waiting = new Set<Waiting>();
  #isSending = false;

  constructor(send: Send) {
    this.#send = send;
  }

  /** Returns the call's text, as {@linkcode sendAlone} would. Rejects as soon as its signal aborts. */
  run(call: Call): Promise<string | undefined> {
    let callOff: () => void;
    return new Promise<string | undefined>((resolve, reject) => {
      const waiting: Waiting = { ...call, resolve, reject };
      this.#waiting.add(waiting);
      callOff = onAbort(call.signal, () => {
        this.#waiting.delete(waiting);
        reject(call.signal.reason);
      });
      if (!this.#isSending) void this.#drain();
    }).finally(() => callOff());
  }

  async #drain(): Promise<void> {
    this.#isSending = true;
    while (this.#waiting.size > 0) await endsWithin(this.#settle(this.#take()), BATCH_WAIT, SYSTEM_CLOCK);
    this.#isSending = false;
  }

  /** Takes the oldest call, and others with its action. Of two swaps of one key, the second must see the first. */
  #take(): Waiting[] {
    const batch: Waiting[] = [];
    const swapped = new Set<string>();
    let action: Action | undefined;
    let characters = 0;
    for (const call of this.#waiting) {
      if (call.action !== (action ??= call.action) || swapped.has(call.key)) continue;
      if (action !== "read") swapped.add(call.key);
      batch.push(call);
      this.#waiting.delete(call);
      characters += (call.next?.length ?? 0) + (call.expected?.length ?? 0);
      if (batch.length >= BATCH_SIZE.calls || characters >= BATCH_SIZE.characters) break;
    }
    return batch;
  }

  /** Answers each call. Never rejects. */
  async #settle(given: readonly Waiting[]): Promise<void> {
    const calls = given.filter(({ signal }) => !signal.aborted);
    const [first] = calls;
    if (first === undefined) return;
    if (calls.length === 1) return await sendAlone(this.#send, first).then(first.resolve, first.reject);
    let texts: Map<string, string | null>;
    try {
      texts = await this.#sendTogether(calls);
    } catch (error) {
      if (!isSplit(error) && !OF_ONE_RECORD.test(String(codeOf(error)))) {
        return calls.forEach(({ reject }) => reject(error));
      }
      const half = Math.ceil(calls.length / 2);
      await this.#settle(calls.slice(0, half));
      return await this.#settle(calls.slice(half));
    }
    const busy = calls.filter(({ key }) => texts.get(key) === null);
    for (const { key, resolve } of calls) if (texts.get(key) !== null) resolve(texts.get(key) ?? undefined);
    for (const call of busy) await endsWithin(this.#settle([call]), BATCH_WAIT, SYSTEM_CLOCK);
  }

  /** Aborts the statement once no call waits for it. */
  async #sendTogether(calls: readonly Call[]): Promise<Map<string, string | null>> {
    const controller = new AbortController();
    let left = calls.length;
    const callOffs = calls.map(({ signal }) => onAbort(signal, () => --left === 0 && controller.abort(signal.reason)));
    try {
      const wanted = JSON.stringify(calls.map(({ key, next, expected }) => ({ key, next, expected })));
      const text = await this.#send(BATCH, calls[0]!.action, [wanted], controller.signal);
      return new Map(Object.entries(JSON.parse(text ?? "{}")));
    } finally {
      for (const callOff of callOffs) callOff();
    }
  }
}
