/**
 * Fencing tokens minted outside the cluster.
 *
 * @module
 */

/** A new leader's request for a token. */
export interface MintRequest {
  /** The id of the elected member. */
  readonly id: string;
  /** The election's name, absent for the default election. Each election has its own token sequence. */
  readonly election?: string;
  /** The leader's term, which increases with every leadership. Without external fencing it serves as the token. */
  readonly term: number;
  /** Aborts when the leadership ends or the deadline passes, and the token is no longer needed. */
  readonly signal: AbortSignal;
}

/**
 * Mints fencing tokens outside the cluster, for cases in which the members' in-memory state is not enough. Each token
 * must be greater than all earlier ones.
 *
 * @example A counter that outlives the members
 * ```ts
 * import type { Fencing, MintRequest } from "@polis/democracy";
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
   * How long `mint` may take, in ms. While a member is demoted for a failed `mint`, each further failure doubles this
   * time, up to a minute. `kubernetesLease` gives up after its own `timeLimit`, which does not double.
   *
   * @default Five times the member's `timeout`, and at least 5000
   */
  readonly mintTimeout?: number;
  /**
   * Mints the token of a new leadership. The member does not lead until this resolves. It gives the lead away and backs
   * off if this rejects, or takes longer than `mintTimeout`.
   *
   * The member is then demoted for 30 s, or up to eight minutes after repeated failures: it yields to peers with the
   * same work. In the election of a shard or a job, or if it has no work, it leads only if no other member can.
   *
   * If the token is above the term, the member raises its term and calls `mint` once more. It accepts the second token
   * even if that is above the new term. Peers know only the term, so their `leader().token` may then be lower than the
   * leader's own `token`. So take the token for a write only from the work's argument.
   *
   * @param request The leadership that needs a token.
   * @returns The token: a safe integer, at least `request.term`.
   */
  mint(request: MintRequest): Promise<number>;
}
