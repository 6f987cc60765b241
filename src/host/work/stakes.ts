/**
 * Ranks what a member has declared in an election. See `src/core/election/yielding.ts` for what the ranks decide.
 *
 * @module
 */

import { STAKE, type Stake, type Stakes } from "../../core/message/stake.ts";
import type { Calls } from "./calls.ts";

/** A member's work and routes in one election. */
export interface Declared {
  readonly calls: Pick<Calls, "has" | "hasOpenLead">;
  /** Set if the stake does not follow from the calls, as for a command. */
  readonly fixed: Stake | undefined;
  readonly hasRoutes: boolean;
  /** Whether the program behind a command has a `url`. It cannot have a wrapper, so its loop counts as having routes. */
  readonly servesAtUrl: boolean;
  /** Set while a failed request for a token counts. A `"slow"` one has left the election without a leader for long. */
  readonly failedMint: "quick" | "slow" | undefined;
}

/** Whether the member has work, as opposed to only routes or nothing. */
export function hasWork(declared: Declared): boolean {
  return workOf(declared) >= STAKE.task;
}

/** Returns the stakes that follow from what the member has. */
export function stakesOf(declared: Declared): Stakes {
  const { calls, hasRoutes, servesAtUrl, failedMint } = declared;
  const work = workOf(declared);
  // The member then yields to a peer with the same work. It stays above members that have nothing, or the work would
  // run nowhere for as long as the failure counts. But it takes no lead from routes if each try stops them for long.
  if (failedMint !== undefined && hasWork(declared)) {
    const lowered = work === STAKE.loop && failedMint === "quick" ? STAKE.task : STAKE.routes;
    return { own: lowered, shown: lowered, hasRoutes };
  }
  const shown = work === STAKE.loop && (hasRoutes || servesAtUrl)
    ? STAKE.loopAndRoutes
    : higher(work, hasRoutes ? STAKE.routes : work);
  // No peer takes the lead from a task that waits or runs. Once the task has returned, a peer with a loop does.
  const own = calls.hasOpenLead ? STAKE.loopAndRoutes : higher(shown, calls.has("uses") ? STAKE.task : shown);
  return { own, shown, hasRoutes };
}

function workOf({ calls, fixed }: Declared): Stake {
  return fixed ?? (calls.has("loops") ? STAKE.loop : calls.has("wants") ? STAKE.task : STAKE.nothing);
}

function higher(one: Stake, other: Stake): Stake {
  return one > other ? one : other;
}
