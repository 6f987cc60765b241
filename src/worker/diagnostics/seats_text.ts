/**
 * The log lines about a member that has work or routes, and that the voters cannot hear.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import type { Line } from "../../base/log/events.ts";
import type { Effect } from "../../core/effect.ts";

/** How the voters have answered that member. */
export type SeatsNews = Extract<Effect, { kind: "seats" }>;

const CURE =
  'Give the members without that work another "cluster", while the workers keep theirs, and declare each job ' +
  `on one side only. ${ON_CHANGING.cluster}. Or let UDP pass between them, and if the workers do not serve the ` +
  "routes, give those an election of their own";

/** Returns the line for the answer. */
export function seatsLine({ outcome, waiter }: SeatsNews): Line {
  switch (outcome) {
    case "given":
      return [
        "warn",
        "configuration",
        `The member at ${waiter} becomes the only voter, and will lead. It has work or ` +
        "routes and cannot be reached, and no member here has any left. If members work through events or " +
        "isLeader(), let them call whileLeading(() => {})",
        { waiter },
      ];
    case "kept":
      return [
        "warn",
        "configuration",
        `The work of the member at ${waiter} runs nowhere. That member cannot reach ` +
        `the voters, which keep the lead for their routes or jobs, and have no other work. ${CURE}`,
        { waiter },
      ];
    case "refused":
      return [
        "warn",
        "configuration",
        "This member's work runs nowhere. It cannot reach the voters, which keep the " +
        `lead for their routes or jobs, and have no other work. ${CURE}`,
      ];
  }
}
