/**
 * Tokens that somebody outside of the cluster mints.
 *
 * @module
 */

/** What a new leader asks for. */
export interface MintRequest {
  /** The name of the member that was elected. */
  readonly id: string;
  /** The name of the election; absent for the default one. Each election has tokens of its own. */
  readonly election?: string;
  /** The term of its leadership, which grows with every leadership: the token unless something else mints it. */
  readonly term: number;
  /** Aborts when the leadership is over: nobody needs the token any more. */
  readonly signal: AbortSignal;
}

/**
 * Mints fencing tokens outside of the cluster, for where the members' own memory is not enough: each token is
 * greater than all before it.
 *
 * @example A counter that outlives the members
 * ```ts
 * import type { Fencing, MintRequest } from "./fencing.ts";
 *
 * class Counter implements Fencing {
 *   #last = 0;
 *
 *   mint({ term, signal }: MintRequest): Promise<number> {
 *     signal.throwIfAborted();
 *     this.#last = Math.max(this.#last + 1, term);
 *     return Promise.resolve(this.#last);
 *   }
 * }
 *
 * const fencing: Fencing = new Counter();
 * ```
 */
export interface Fencing {
  /**
   * Mints the token of a new leadership. The member does not lead until this resolves, and gives the lead away if it rejects.
   *
   * If the token is above the term, the member raises its term and calls once more. It accepts the second token as it is.
   * Peers know only the term, so their `leader().token` may then be lower than the leader's own `token`.
   *
   * @param request The leadership that needs a token.
   * @returns The token: a safe integer, at least `request.term`.
   */
  mint(request: MintRequest): Promise<number>;
}
