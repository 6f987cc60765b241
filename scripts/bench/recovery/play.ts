/**
 * Plays one scene with one system.
 *
 * @module
 */

import type { Contradiction } from "../../../support/harness/belief.ts";
import type { Effort } from "../effort.ts";
import type { System } from "./contenders.ts";
import { leaderless, overlapOf } from "./gaps.ts";
import type { Scene } from "./scenes.ts";
import { MAX_WAIT, RecoveryRig } from "./recovery_rig.ts";

/** A cell of the table. */
export interface Turn {
  readonly scene: Scene;
  readonly system: System;
}

/** What a turn measured. */
export interface Recovery {
  /** The time without a leader, in ms. */
  readonly gap: number;
  /** False if the watch ended without a steady leader, so that the true gap is longer. */
  readonly hasRecovered: boolean;
  /** Since the first start, not only since the fault. */
  readonly overlap: Contradiction;
}

/** Plays a turn on a new stage. Rejects if `signal` aborts, or if a member ends unasked. */
export async function play({ scene, system }: Turn, effort: Effort, signal: AbortSignal): Promise<Recovery> {
  await using stage = await RecoveryRig.open(system, effort, signal);
  await scene.play(stage);
  const leader = await stage.steadyLeader(effort.ms(scene.maxWait ?? MAX_WAIT));
  const watched = { from: stage.countedFrom, to: Date.now() };
  // Each member answers once more, or this rejects for one that has died.
  await Promise.all(stage.running.map(({ rival }) => rival.rest()));
  return {
    gap: leaderless(stage.instances, watched),
    hasRecovered: leader !== undefined,
    overlap: overlapOf(stage.instances),
  };
}
