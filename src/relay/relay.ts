/**
 * Calls the witness on behalf of the loop that runs the election, whose worker does not have the witness object. The
 * calls read or swap the cluster's record, or store or find the nonce by which a new member proves that it uses the
 * same store.
 *
 * A relay normally runs on the application's thread. While that is blocked or exits, another runs on the _witness's
 * thread_, which has its own connection to the store. That thread is separate from the worker, so that a store's driver
 * cannot delay a heartbeat or crash the member. Each subfolder here is named after the thread that runs it.
 *
 * - When it starts: once a call has waited too long for the application (`worker/bearable_lag.ts`), or at an exit
 *   (`worker/exit.ts`). It runs all the time if `stallTimeout` calls for that (`main/plan.ts`).
 * - Who keeps it: a blocked application could not start it, so a worker does. All members that use one witness object
 *   share it. The worker of the oldest is the _keeper_, which starts and stops it. The members that send calls through
 *   the keeper are its _guests_.
 * - When its answers are believed: only if it finds the record that the member already knows, because its own copy of
 *   the driver could reach another database. `worker/route.ts` has the one exception, for a member's first record.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { type Failure, kindOf } from "../contracts/failure_kind.ts";
import {
  type CallLimits,
  callStore,
  type CheckedStore,
  describeFailure,
  type StoreUser,
} from "../contracts/store_calls.ts";
import { runningTime } from "../base/waits.ts";
import type { LastWrite } from "../ipc/exit.ts";
import type { NonceCall, NonceResult, RelayAnswer, RelayCall, WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import type { Settings } from "../ipc/settings.ts";
import { findNonce, storeNonce } from "./admission_nonces.ts";
import type { Witness } from "../contracts/witness.ts";

type Kind = "read" | "swap" | "nonce";

/** Matches the message of a driver whose own time limit has passed. Many drivers give such an error no code. */
const TIMED_OUT = /timed? ?out/iu;

/** Calls one member's witness. Every call is answered once, unless the relay stops first. */
export class WitnessRelay {
  readonly #witness: Witness;
  readonly #key: string;
  readonly #stopped = new AbortController();
  readonly #limits: Omit<CallLimits, "priority">;
  readonly #runningTime: CallLimits["clock"];
  /**
   * Holds the kind of each open call whose deadline leaves out the time in which this thread is blocked.
   *
   * A blocked thread cannot read the store's answer. If every deadline counted that time, all calls of an often blocked
   * thread could time out, and the member might never get its first record. If no deadline did, long calls would pile
   * up. So only one call of each kind at a time gets the longer deadline.
   */
  readonly #ignoresBlocks = new Set<Kind>();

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

  /**
   * Makes the last writes of an exiting process, and then passes on the record's text like `peek`. It passes undefined
   * if the store has refused a write.
   */
  finish(writes: readonly LastWrite[], answer: (text: string | undefined) => void): void {
    const use = async (store: CheckedStore): Promise<string | undefined> => {
      const stored = await Promise.all(writes.map(async ({ key, swaps }) => {
        for (const { expected, next } of swaps) if (await store.swap(key, expected, next)) return true;
        return false;
      }));
      return stored.includes(false) ? undefined : store.read(this.#key);
    };
    this.#run("swap", use, answer, () => answer(undefined));
  }

  /** Tries once to replace a key's text by what `change` makes of it, unless that is undefined. Reports nothing. */
  update(key: string, change: (text: string | undefined) => string | undefined): void {
    const use = async (store: CheckedStore): Promise<void> => {
      const text = await store.read(key);
      const next = change(text);
      if (next !== undefined) await store.swap(key, text, next);
    };
    this.#run("swap", use, () => {}, () => {});
  }

  /** Abandons all calls. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Reads or swaps, and passes the text that is stored afterwards to `answer`. */
  #serveRecord({ ticket, swap }: WitnessCall, answer: (result: WitnessResult) => void): void {
    const key = this.#key;
    this.#run(
      swap === undefined ? "read" : "swap",
      async (store) =>
        swap !== undefined && await store.swap(key, swap.expected, swap.next) ? swap.next : store.read(key),
      (text) => answer({ ticket, text }),
      (failure) => answer({ ticket, ...failure }),
    );
  }

  /** Stores or finds a nonce. */
  #serveNonce(call: NonceCall, answer: (result: NonceResult) => void): void {
    const use = async (store: CheckedStore): Promise<NonceResult> =>
      call.action === "store"
        ? { ...call, nonce: await storeNonce(store, this.#key, call.nonce, call.seed), outcome: "present" }
        : { ...call, outcome: await findNonce(store, this.#key, call.nonce) };
    this.#run("nonce", use, answer, (failure) => answer({ ...call, ...failure }));
  }

  #run<Result>(
    kind: Kind,
    use: (store: CheckedStore) => Promise<Result>,
    onResult: (result: Result) => void,
    onFailure: (failure: Failure) => void,
  ): void {
    const { signal } = this.#stopped;
    const ignoresBlocks = !this.#ignoresBlocks.has(kind);
    const clock = ignoresBlocks ? this.#runningTime : this.#limits.clock;
    this.#ignoresBlocks.add(kind);
    const fail = (error: unknown): void => onFailure(failureOf(error, ignoresBlocks));
    callStore(this.#witness, { ...this.#limits, clock, priority: kind === "nonce" ? "lease" : "voters" }, use)
      .finally(() => ignoresBlocks && this.#ignoresBlocks.delete(kind))
      .then((result) => signal.aborted || onResult(result), (error) => signal.aborted || fail(error));
  }
}

/**
 * Turns an error into data that can be sent to the worker. `ignoresBlocks` says that the call's deadline stood still
 * while this thread was blocked. Otherwise a missed deadline is `"overdue"`, since a block may have caused it.
 */
function failureOf(cause: unknown, ignoresBlocks: boolean): Failure {
  const error = describeFailure(cause);
  const errorKind = kindOf(cause);
  if (errorKind !== "other") return { error, errorKind };
  if (!ignoresBlocks && Object(cause).name === "AbortError") return { error, errorKind: "overdue" };
  return { error, errorKind: TIMED_OUT.test(error) ? "timeout" : "other" };
}
