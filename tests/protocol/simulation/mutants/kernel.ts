/**
 * Kernels that trust their caller, or miss a rare order of events. The real policy seldom or never meets these bugs, so
 * only the tests of the kernel find them.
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
  byDesign("an outgoing set may become current again", {
    of: "rewrite",
    in: "voters/rewrite",
    without: ["expect", "append", "keep"],
  }),
  byDesign("a new process at a voter's address renews a lease", {
    of: "supportedSince",
    instead:
      "(real, self, lease, address, boot) => real(self, lease, address, boot && self.proposer.acknowledgements.get(address)?.boot)",
  }),
  byDesign("an answer of another lineage confirms the record", { of: "takeFromWitness", without: ["isSameRecord"] }),
  byDesign("a version that a voter has shown counts in another lineage", {
    of: "adopt",
    in: "voters/recorded",
    swap: ["!isKin || !lists(record.sets, boot)", "!lists(record.sets, boot)"],
  }),
  byDesign("a leader does not save the own vote that it regains", { of: "requireSave", without: ["inOffice"] }),
];
