/**
 * Bugs in the wait for a former leader's work.
 *
 * @module
 */

import type { Change, Mutant } from "./mutant.ts";

const BUGS: Readonly<Record<string, Change>> = {
  "a crash of the voters counts as a planned stop": { of: "considerFinishing", without: ["isPlanned"] },
  "a closing leader is not finishing": { of: "considerFinishing", without: ["closing"] },
  "a member stands while it is finishing": { of: "finishingMember", without: ["isFinishing", "config", "id"] },
  "a member waits for a peer that does not hear it": { of: "finishingMember", without: ["lastHeardBy"] },
  "a peer is finishing for ever": { of: "endFinishing", without: ["updateEntry"] },
  "a stalled member goes on finishing": { of: "setStalled", without: ["endFinishing"] },
  "the default election does not wait": { of: "isVacant", in: "election/standing", without: ["finishingMember"] },
};

export const FINISHING: readonly Mutant[] = Object.entries(BUGS).map(([bug, change]) => ({
  bug,
  changes: [change],
  byTests: "tests/core/finishing_test.ts",
}));
