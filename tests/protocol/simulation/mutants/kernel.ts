/**
 * Kernels that trust their caller. The real policy never exploits these, so only the tests of the kernel find them.
 *
 * @module
 */

import type { Change, Mutant } from "./mutant.ts";

/** Dozens of the random caller's seeds find each of these. */
function byChance(bug: string, change: Change): Mutant {
  return { bug, changes: [change], byTests: "tests/protocol/kernel/random_caller_slow_test.ts" };
}

/** These take more luck than the random caller has in a short run. */
function byDesign(bug: string, change: Change): Mutant {
  return { bug, changes: [change], byTests: "tests/protocol/kernel/guards_test.ts" };
}

function byScene(bug: string, change: Change): Mutant {
  return { bug, changes: [change], byTests: "tests/protocol/simulation/witness/early_writes_test.ts" };
}

export const KERNEL: readonly Mutant[] = [
  byChance("a member may succeed any term", { of: "isReleased", instead: "() => true" }),
  byChance("a member may release any term", { of: "hasEnded", in: "lease/terms", instead: "() => true" }),
  byChance("an answer may hold any grant", { of: "trueVotes", instead: "(real, self, to, known, votes) => votes" }),
  byScene("a write may drop any set", { of: "rewrite", in: "voters/rewrite", swap: ["lapsesAt", "(() => 0)"] }),
  byScene("a blank may get a set at once", { of: "rewrite", in: "voters/rewrite", swap: ["blankEnds", "(() => 0)"] }),
  byDesign("a member may found a cluster beside a known one", { of: "found", without: ["knowsNoCluster"] }),
  byDesign("a member may leave while it leads", { of: "leave", in: "lease/member", without: ["expect"] }),
  byDesign("a grant may go out after a failed save", { of: "trueVotes", without: ["isFailing"] }),
  byDesign("an ended candidacy may win", { of: "reviewLeases", swap: ["delete", "add"] }),
  byDesign("a late message ends the quarantine of a clock jump", { of: "noteClocks", without: ["idleAt"] }),
];
