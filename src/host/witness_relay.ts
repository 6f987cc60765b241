/**
 * Carries out the loop's requests to the witness.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import {
  type CallLimits,
  callStore,
  type CheckedStore,
  describeFailure,
  type Priority,
  type StoreUser,
} from "../base/store_calls.ts";
import type { NonceCall, NonceResult, RelayAnswer, RelayCall, WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import type { Settings } from "../options/settings.ts";
import { findNonce, storeNonce } from "./admission_nonces.ts";
import { isSplit } from "./seams.ts";
import type { Witness } from "./witness.ts";

/** Calls one member's witness. Every call is answered once, unless the relay stops first. */
export class WitnessRelay {
  readonly #witness: Witness;
  readonly #key: string;
  readonly #stopped = new AbortController();
  readonly #limits: Omit<CallLimits, "priority">;

  constructor(
    witness: Witness,
    { cluster, timeout }: Pick<Settings, "cluster" | "timeout">,
    clock: Clock,
    user?: StoreUser,
  ) {
    this.#witness = witness;
    this.#key = cluster;
    this.#limits = { clock, timeout, user, signal: this.#stopped.signal };
  }

  serve(call: RelayCall, answer: (answer: RelayAnswer) => void): void {
    if (call.type === "witness") this.#serveRecord(call, (result) => answer({ ...result, type: "witness" }));
    else this.#serveNonce(call, (result) => answer({ ...result, type: "nonce" }));
  }

  /** Abandons all calls. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Reads or swaps, and passes the text that is stored afterwards to `answer`. */
  #serveRecord({ ticket, swap }: WitnessCall, answer: (result: WitnessResult) => void): void {
    const key = this.#key;
    this.#run(
      "voters",
      async (store) =>
        swap !== undefined && await store.swap(key, swap.expected, swap.next) ? swap.next : store.read(key),
      (text) => answer({ ticket, text }),
      (error) => answer({ ticket, error: describeFailure(error), isSplit: isSplit(error) }),
    );
  }

  /** Stores or finds a nonce. */
  #serveNonce(call: NonceCall, answer: (result: NonceResult) => void): void {
    const use = async (store: CheckedStore): Promise<NonceResult> =>
      call.action === "store"
        ? { ...call, nonce: await storeNonce(store, this.#key, call.nonce), outcome: "present" }
        : { ...call, outcome: await findNonce(store, this.#key, call.nonce) };
    this.#run("lease", use, answer, (error) => answer({ ...call, error: describeFailure(error) }));
  }

  #run<Result>(
    priority: Priority,
    use: (store: CheckedStore) => Promise<Result>,
    onResult: (result: Result) => void,
    onError: (error: unknown) => void,
  ): void {
    const { signal } = this.#stopped;
    callStore(this.#witness, { ...this.#limits, priority }, use)
      .then((result) => signal.aborted || onResult(result), (error) => signal.aborted || onError(error));
  }
}
