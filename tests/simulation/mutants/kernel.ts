/**
 * Kernels that trust their caller. The real policy never exploits these, so only the random caller finds them.
 *
 * @module
 */

import type { Change, Mutant } from "./mutant.ts";

function trusting(bug: string, ...changes: Change[]): Mutant {
  return { bug, changes, byTests: "tests/kernel/random_caller_test.ts" };
}

export const KERNEL: readonly Mutant[] = [
  trusting("a member may succeed any term", { of: "isReleased", instead: "() => true" }),
  trusting("a member may release any term", { of: "hasEnded", in: "lease/terms", instead: "() => true" }),
  trusting("an answer may hold any grant", { of: "trueVotes", instead: "(real, self, to, known, votes) => votes" }),
  trusting("a member may leave while it leads", { of: "leave", in: "lease/member", without: ["expect"] }),
  trusting("a member may stand after it has left", { of: "beginCandidacy", swap: ["hasLeft", "nothing"] }, {
    of: "support",
    without: ["hasLeft"],
  }),
  trusting("a write may drop any set", { of: "rewrite", without: ["lapsesAt", "expect"] }),
  trusting("a blank may get a set at once", { of: "rewrite", without: ["blankEnds", "expect"] }),
  trusting("a member may found a cluster beside a known one", { of: "found", without: ["knowsNoCluster"] }),
  trusting("a patient member may found a cluster", { of: "found", without: ["founding"] }),
  trusting("a write may give a voter any place", {
    of: "setOf",
    instead: "(real, self, set, number) => ({ ...real(self, set, number), voters: set.voters })",
  }),
  trusting("a set may have any outage", { of: "setOf", without: ["outage", "config"] }),
  trusting("a blank may have no floor", {
    of: "blank",
    in: "voters/rewrite",
    instead: "(real, self, floor) => ({ ...real(self, floor), floor })",
  }),
  trusting("a record may be adopted without its voters", {
    of: "adopt",
    instead:
      "(real, self, record) => { const { voters } = self.owner; const { set } = voters; real(self, record); if (set.version > 0) voters.set = set; }",
  }),
];
