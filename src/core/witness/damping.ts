/**
 * Keeps the outage from flapping. The outage is how long leases last without the witness, and voters get the short one
 * while most members are new (see `outage.ts`). Under an autoscaler that happens again and again, and each change of
 * the outage costs two writes. From the second time on, the outage therefore stays short for an extra time, the
 * damping, which starts anew whenever most members are new.
 *
 * @module
 */

import { areMostNew } from "./outage.ts";
import type { WitnessState } from "./state.ts";

/** The length of the damping, in long outages: at first, and at most. It doubles each time. */
const DAMPING = { first: 2, most: 10 };

/** Whether the outage has to stay short although the cluster may be settled. */
export function isDamped({ dampedUntil, context: { now } }: WitnessState): boolean {
  return now < dampedUntil;
}

/**
 * Notes that the current set has a shorter outage than the set before. That leads to damping only if new members are
 * the cause. A network cut or a node's drain should not cost the long outage for longer than it lasts.
 */
export function noteShortened(self: WitnessState, uptimes: readonly number[]): void {
  const { config: { outage }, context: { now } } = self;
  if (!areMostNew(uptimes, outage)) return;
  const most = DAMPING.most * outage;
  const isAgain = now - self.dampedUntil < most;
  self.damping = isAgain ? Math.min(Math.max(2 * self.damping, DAMPING.first * outage), most) : 0;
  self.dampedUntil = now + self.damping;
}

/** Starts a running damping anew if most members are new. */
export function prolongDamping(self: WitnessState, uptimes: readonly number[]): void {
  if (isDamped(self) && areMostNew(uptimes, self.config.outage)) self.dampedUntil = self.context.now + self.damping;
}
