/**
 * Requests one token at a time.
 *
 * @module
 */

import { Slots } from "../base/slots.ts";
import { LIMITS } from "../limits.ts";
import type { Fencing, MintRequest } from "./fencing.ts";

/** Limits concurrent requests, so that a member that takes over many elections does not flood the server. */
const mintSlots = new Slots(LIMITS.mints);

/** Result callbacks. Neither is called after the leadership has ended. */
export interface MintingHandlers {
  onToken(term: number, token: number): void;
  onFailure(term: number, error: unknown): void;
}

/** Tracks this member's pending token request. */
export class Minting {
  readonly #fencing: Fencing;
  readonly #for: Pick<MintRequest, "id" | "election">;
  readonly #handlers: MintingHandlers;
  #current: AbortController | undefined;
  #term: number | undefined;

  constructor(fencing: Fencing, leader: Pick<MintRequest, "id" | "election">, handlers: MintingHandlers) {
    this.#fencing = fencing;
    this.#for = leader;
    this.#handlers = handlers;
  }

  /** The term of the pending request. */
  get term(): number | undefined {
    return this.#term;
  }

  /** Requests a token for `term` and cancels any pending request. `null` only cancels. */
  async request(term: number | null): Promise<void> {
    this.#current?.abort();
    this.#term = term ?? undefined;
    if (term === null) return;
    const { signal } = this.#current = new AbortController();
    try {
      const token = await mintSlots.run(signal, () => this.#fencing.mint({ ...this.#for, term, signal }));
      if (signal.aborted) return;
      this.#term = undefined;
      if (!Number.isSafeInteger(token) || token < term) {
        throw new RangeError(
          `A minted token must be a safe integer of at least the term ${term}, got ${String(token)}`,
        );
      }
      this.#handlers.onToken(term, token);
    } catch (error) {
      if (!signal.aborted) this.#handlers.onFailure(term, error);
    }
  }
}
