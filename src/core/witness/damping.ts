/**
 * Keeps the outage from flapping. Under an autoscaler, most members are new again and again, and each change of the
 * outage costs two writes. From the second time on, the outage therefore stays short until the members have rested.
 *
 * @module
 */

import { areMostNew } from "./outage.ts";
import type { WitnessState } from "./state.ts";

/** How long the members must rest, in long outages: at first, and at most. It doubles each time. */
const DAMPING = { first: 2, most: 10 };

/** Whether the outage has to stay short although the cluster may be settled. */
export function isDamped({ dampedUntil, context: { now } }: WitnessState): boolean {
  return now < dampedUntil;
}

/**
 * Notes that the current set has a shorter outage than the one before. That counts only if new members are the cause. A
 * cut or a drain should not cost the long outage for longer than it lasts.
 */
export function noteShortened(self: WitnessState, uptimes: readonly number[]): void {
  const { config: { outage }, context: { now } } = self;
  if (!areMostNew(uptimes, outage)) return;
  const most = DAMPING.most * outage;
  const isAgain = now - self.dampedUntil < most;
  self.damping = isAgain ? Math.min(Math.max(2 * self.damping, DAMPING.first * outage), most) : 0;
  self.dampedUntil = now + self.damping;
}

/** Starts the rest anew if most members are new while it runs. */
export function prolongDamping(self: WitnessState, uptimes: readonly number[]): void {
  if (isDamped(self) && areMostNew(uptimes, self.config.outage)) self.dampedUntil = self.context.now + self.damping;
}
