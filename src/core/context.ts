/**
 * What all parts of the core share: the member's configuration, the voters, the time and the current step's effects.
 *
 * @module
 */

import type { Effect } from "./effect.ts";
import type { Instant, MemberConfig } from "./input.ts";
import { MessagePool } from "./message/pool.ts";
import { LIMITS } from "../base/limits.ts";
import type { ArrayView, Fact, Genuine } from "./util/access.ts";
import type { Random } from "./util/random.ts";
import { type Voters, withVoters } from "./voters/mod.ts";

/** The shared state as the kernel (`lease/` and `voters/`) sees it. Times are monotonic ms unless noted. */
export interface KernelContext extends Genuine {
  /** Replaced by the input `update`. */
  config: MemberConfig;
  now: number;
  /** Wall clock, in ms since 1970. */
  wall: number;
  /** The current step's effects, in order. */
  readonly effects: Effect[];
  readonly pool: MessagePool;
  readonly random: Random;
  readonly voters: Voters;
}

/**
 * The shared state as the rest of the core, the policy, sees it. It is read-only, and policy cannot add the effects
 * that safety rests on.
 */
export interface Context extends Readonly<Omit<KernelContext, "effects">>, Genuine {
  readonly effects: ArrayView<Effect, PolicyEffect>;
}

type PolicyEffect = Exclude<
  Effect,
  { kind: "lead" | "lease" | "elected" | "resigned" | "save" | "witness" | "reboot" }
>;

/** Puts an effect before the one at `index`. */
export function insertEffect({ effects }: KernelContext, index: number, effect: PolicyEffect): void {
  effects.splice(index, 0, effect);
}

/**
 * Returns the highest term or incarnation that is plausible by the local wall clock. Both derive from their sender's
 * clock. A clock that predates this library sets no bound, because a machine without a battery boots in 1970.
 */
export function clockBound({ wall }: Context): number {
  return wall < LIMITS.earliestClock ? LIMITS.maxTerm : Math.min(LIMITS.maxTerm, wall + LIMITS.clockLead);
}

/** Creates the shared state of a newly started member. */
export function createContext(config: Fact<MemberConfig>, { now, wall }: Instant): Context {
  const random = { word: config.seed >>> 0 };
  return withVoters({ config, now, wall, effects: [], pool: new MessagePool(), random });
}
