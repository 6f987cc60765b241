/**
 * Carries out the loop's requests to the witness, which lives on the application's thread.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { describe } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import type { NonceCall, NonceResult, WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import type { Settings } from "../options/settings.ts";
import { findNonce, storeNonce, type Texts } from "./admission_nonces.ts";
import { isSplit } from "./seams.ts";
import type { Witness } from "./witness.ts";

/** Calls one member's witness. Every call is answered once, unless the relay stops first. */
export class WitnessRelay {
  readonly #witness: Witness;
  readonly #key: string;
  readonly #patience: number;
  readonly #clock: Clock;
  /** Each abandons one call. */
  readonly #open = new Set<() => void>();

  constructor(witness: Witness, { cluster, timeout }: Settings, clock: Clock) {
    this.#witness = witness;
    this.#key = cluster;
    this.#patience = Math.max(LIMITS.storeCallTimeout, timeout);
    this.#clock = clock;
  }

  /** Reads or swaps, and passes the text that is stored afterwards to `answer`. */
  serve({ ticket, swap }: WitnessCall, answer: (result: WitnessResult) => void): void {
    const key = this.#key;
    this.#run(
      async (texts) =>
        swap !== undefined && await texts.swap(key, swap.expected, swap.next) ? swap.next : texts.read(key),
      (text) => answer({ ticket, text }),
      (error) => answer({ ticket, error: reasonOf(error), isSplit: isSplit(error) }),
    );
  }

  /** Stores or finds a nonce. */
  serveNonce(call: NonceCall, answer: (result: NonceResult) => void): void {
    const use = async (texts: Texts): Promise<NonceResult> =>
      call.action === "store"
        ? { ...call, nonce: await storeNonce(texts, this.#key, call.nonce), outcome: "present" }
        : { ...call, outcome: await findNonce(texts, this.#key, call.nonce) };
    this.#run(use, answer, (error) => answer({ ...call, error: reasonOf(error) }));
  }

  /** Abandons all calls. */
  stop(): void {
    const open = [...this.#open];
    this.#open.clear();
    for (const abandon of open) abandon();
  }

  #run<Result>(
    use: (texts: Texts) => Promise<Result>,
    onResult: (result: Result) => void,
    onError: (error: unknown) => void,
  ): void {
    const controller = new AbortController();
    const end = (tell: () => void): void => {
      cancel();
      if (this.#open.delete(abandon)) tell();
    };
    const abandon = (): void => {
      cancel();
      controller.abort();
    };
    const cancel = this.#clock.after(this.#patience, () => {
      end(() => onError(new Error(`no answer within ${this.#patience} ms`)));
      abandon();
    });
    this.#open.add(abandon);
    use(textsOf(this.#witness, controller.signal))
      .then((result) => end(() => onResult(result)), (error) => end(() => onError(error)));
  }
}

/** Returns the witness's calls under one signal. None begins after its abort. */
function textsOf(witness: Witness, signal: AbortSignal): Texts {
  return {
    async read(key) {
      signal.throwIfAborted();
      // Most clients say `null` for a missing value.
      const text: unknown = await witness.read(key, signal) ?? undefined;
      if (text === undefined || typeof text === "string") return text;
      throw new TypeError(`its read() must return a string or undefined, got ${describe(text)}`);
    },
    async swap(key, expected, next) {
      signal.throwIfAborted();
      const isStored: unknown = await witness.swap(key, expected, next, signal);
      if (typeof isStored === "boolean") return isStored;
      throw new TypeError(`its swap() must return true or false, got ${describe(isStored)}`);
    },
  };
}

function reasonOf(error: unknown): string {
  const message: unknown = Object(error).message;
  return typeof message === "string" && message !== "" ? message : describe(Object(error).code ?? error);
}
