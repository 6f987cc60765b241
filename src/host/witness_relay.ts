/**
 * Carries out the loop's requests to the witness.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { type CallLimits, callStore, type CheckedStore, describeFailure, type StoreUser } from "../base/store_calls.ts";
import { runningTime } from "../base/waits.ts";
import type { LastWrite } from "../ipc/exit.ts";
import type { NonceCall, NonceResult, RelayAnswer, RelayCall, WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import type { Settings } from "../options/settings.ts";
import { findNonce, storeNonce } from "./admission_nonces.ts";
import { isSplit } from "./seams.ts";
import type { Witness } from "./witness.ts";

type Kind = "read" | "swap" | "nonce";
type Answered<Result> = (result: Result & Pick<RelayAnswer, "isOverdue">) => void;

/** Calls one member's witness. Every call is answered once, unless the relay stops first. */
export class WitnessRelay {
  readonly #witness: Witness;
  readonly #key: string;
  readonly #stopped = new AbortController();
  readonly #limits: Omit<CallLimits, "priority">;
  readonly #runningTime: CallLimits["clock"];
  /**
   * The kinds of which a call is open whose deadline ignores blocks. Without such a call, a busy thread might never get
   * its first record. With more, they would pile up.
   */
  readonly #patient = new Set<Kind>();

  constructor(
    witness: Witness,
    { cluster, timeout }: Pick<Settings, "cluster" | "timeout">,
    clock: Clock,
    user?: StoreUser,
  ) {
    this.#witness = witness;
    this.#key = cluster;
    this.#runningTime = runningTime(clock);
    this.#limits = { clock, timeout, user, signal: this.#stopped.signal };
  }

  serve(call: RelayCall, answer: (answer: RelayAnswer) => void): void {
    if (call.type === "witness") {
      this.#serveRecord(call, (result) => answer({ ...result, type: "witness", id: call.id }));
    } else this.#serveNonce(call, (result) => answer({ ...result, type: "nonce", id: call.id }));
  }

  /** Passes on the record's text, or undefined if it is missing or the call fails. */
  peek(answer: (text: string | undefined) => void): void {
    this.#run("read", (store) => store.read(this.#key), answer, () => answer(undefined));
  }

  /** As `peek`, after these writes. It finds nothing if one is refused. */
  finish(writes: readonly LastWrite[], answer: (text: string | undefined) => void): void {
    const use = async (store: CheckedStore): Promise<string | undefined> => {
      const stored = await Promise.all(writes.map(async ({ key, expected, next }) => {
        for (const text of expected) if (await store.swap(key, text, next)) return true;
        return false;
      }));
      return stored.includes(false) ? undefined : store.read(this.#key);
    };
    this.#run("swap", use, answer, () => answer(undefined));
  }

  /** Abandons all calls. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Reads or swaps, and passes the text that is stored afterwards to `answer`. */
  #serveRecord({ ticket, swap }: WitnessCall, answer: Answered<WitnessResult>): void {
    const key = this.#key;
    this.#run(
      swap === undefined ? "read" : "swap",
      async (store) =>
        swap !== undefined && await store.swap(key, swap.expected, swap.next) ? swap.next : store.read(key),
      (text) => answer({ ticket, text }),
      (error, isOverdue) => answer({ ticket, error: describeFailure(error), isSplit: isSplit(error), isOverdue }),
    );
  }

  /** Stores or finds a nonce. */
  #serveNonce(call: NonceCall, answer: Answered<NonceResult>): void {
    const use = async (store: CheckedStore): Promise<NonceResult> =>
      call.action === "store"
        ? { ...call, nonce: await storeNonce(store, this.#key, call.nonce), outcome: "present" }
        : { ...call, outcome: await findNonce(store, this.#key, call.nonce) };
    this.#run(
      "nonce",
      use,
      answer,
      (error, isOverdue) => answer({ ...call, error: describeFailure(error), isOverdue }),
    );
  }

  #run<Result>(
    kind: Kind,
    use: (store: CheckedStore) => Promise<Result>,
    onResult: (result: Result) => void,
    onError: (error: unknown, isOverdue: boolean) => void,
  ): void {
    const { signal } = this.#stopped;
    const isPatient = !this.#patient.has(kind);
    const clock = isPatient ? this.#runningTime : this.#limits.clock;
    this.#patient.add(kind);
    const fail = (error: unknown): void => onError(error, !isPatient && Object(error).name === "AbortError");
    callStore(this.#witness, { ...this.#limits, clock, priority: kind === "nonce" ? "lease" : "voters" }, use)
      .finally(() => isPatient && this.#patient.delete(kind))
      .then((result) => signal.aborted || onResult(result), (error) => signal.aborted || fail(error));
  }
}
