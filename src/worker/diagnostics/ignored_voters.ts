/**
 * Records why a voter's datagrams are dropped, to explain why it appears silent.
 *
 * @module
 */

import type { DropReason } from "../../ipc/counters.ts";
import { DROP_TEXTS } from "./drop_texts.ts";

/** A problem with one voter. */
export interface VoterProblem {
  readonly reason: string;
  /** Monotonic ms. */
  readonly since: number;
}

interface SeenProblem extends VoterProblem {
  readonly seenAt: number;
}

/**
 * A voter is reported as merely silent once none of its datagrams has been dropped for this many multiples of
 * `timeout`.
 */
const FRESH_TIMEOUTS = 5;

/** Tracks a member's problems with its voters. Times are monotonic ms. */
export class IgnoredVoters {
  readonly #freshness: number;
  /** Keyed by voter address. Other senders are not tracked. */
  readonly #problems = new Map<string, SeenProblem>();
  #voters: ReadonlySet<string> = new Set();

  /** `timeout` is the member's timeout, in ms. */
  constructor(timeout: number) {
    this.#freshness = FRESH_TIMEOUTS * timeout;
  }

  /** Sets the voter addresses to track. */
  follow(voters: ReadonlySet<string>): void {
    this.#voters = voters;
    for (const address of this.#problems.keys()) if (!voters.has(address)) this.#problems.delete(address);
  }

  /** Records a dropped datagram from `source`. `text` replaces the usual explanation. */
  dropped(reason: DropReason, source: string | undefined, now: number, text = DROP_TEXTS[reason]?.voter): void {
    if (text !== undefined && source !== undefined) this.#note(source, text, now);
  }

  /** Records that the process at `source` reports ignoring this member. */
  refused(reason: string, source: string, now: number): void {
    this.#note(source, `it ignores this member: ${reason}`, now);
  }

  /** Returns why the voter is ignored, or undefined if no reason is known. */
  reasonOf(address: string, now: number): VoterProblem | undefined {
    const problem = this.#problems.get(address);
    return problem !== undefined && now - problem.seenAt < this.#freshness ? problem : undefined;
  }

  #note(source: string, reason: string, now: number): void {
    if (!this.#voters.has(source)) return;
    const known = this.reasonOf(source, now);
    this.#problems.set(source, { reason, since: known?.since ?? now, seenAt: now });
  }
}
