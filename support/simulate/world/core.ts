/**
 * The simulator's interface to the core. The core is injected so that a mutant can replace it.
 *
 * @module
 */

import type { Input, Instant, MemberConfig } from "../../../src/core/input.ts";
import type { Effect, LeaderInfo } from "../../../src/core/effect.ts";

/** The functions of `src/core/step.ts`. The member state is opaque. */
export interface Core<MemberState> {
  createMember(config: MemberConfig, at: Instant): MemberState;
  step(state: MemberState, input: Input): readonly Effect[];
  wakeAt(state: MemberState): number;
  leaderOf(state: MemberState, election?: string): LeaderInfo | undefined;
  whyNotSuccessor(state: MemberState, id: string, election?: string): string | undefined;
}
