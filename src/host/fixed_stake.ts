/**
 * Lets the `democracy` command set its member's stake in the default election. The command knows from its flags what it
 * was started for, whereas its calls mislead: it serves that election over HTTP even if its clients only watch.
 *
 * @module
 */

import type { Stake } from "../core/message/stake.ts";

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const FIXED_STAKE = Symbol.for("@polis/democracy/fixed-stake");

/** Returns options for a member with this stake. `leaderService` can still raise it. */
export function withStake<Given extends object>(options: Given, stake: Stake): Given {
  return { ...options, [FIXED_STAKE]: stake };
}

/** Returns the stake that {@linkcode withStake} put into the options, if any. */
export function fixedStakeOf(options: object): Stake | undefined {
  return Reflect.get(options, FIXED_STAKE);
}
