/**
 * Carries out the loop's requests to the witness, which lives on the application's thread.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { describe } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import type { WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import type { Settings } from "../options/settings.ts";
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
    this.#patience = Math.max(LIMITS.witnessPatience, timeout);
    this.#clock = clock;
  }

  /** Reads or swaps, and passes the text that is stored afterwards to `answer`. */
  serve({ ticket, swap }: WitnessCall, answer: (result: WitnessResult) => void): void {
    const controller = new AbortController();
    const end = (outcome: Omit<WitnessResult, "ticket">): void => {
      cancel();
      if (this.#open.delete(abandon)) answer({ ticket, ...outcome });
    };
    const abandon = (): void => {
      cancel();
      controller.abort();
    };
    const cancel = this.#clock.after(this.#patience, () => {
      end({ error: `no answer within ${this.#patience} ms` });
      abandon();
    });
    this.#open.add(abandon);
    this.#call(swap, controller.signal).then((text) => end({ text }), (error) => end({ error: reasonOf(error) }));
  }

  /** Abandons all calls. */
  stop(): void {
    const open = [...this.#open];
    this.#open.clear();
    for (const abandon of open) abandon();
  }

  async #call(swap: WitnessCall["swap"], signal: AbortSignal): Promise<string | undefined> {
    if (swap !== undefined) {
      const isStored: unknown = await this.#witness.swap(this.#key, swap.expected, swap.next, signal);
      if (isStored === true) return swap.next;
      if (isStored !== false) throw new TypeError(`its swap() must return true or false, got ${describe(isStored)}`);
      signal.throwIfAborted();
    }
    // Most clients say `null` for a missing value.
    const text: unknown = await this.#witness.read(this.#key, signal) ?? undefined;
    if (text === undefined || typeof text === "string") return text;
    throw new TypeError(`its read() must return a string or undefined, got ${describe(text)}`);
  }
}

function reasonOf(error: unknown): string {
  const message: unknown = Object(error).message;
  return typeof message === "string" && message !== "" ? message : describe(Object(error).code ?? error);
}
