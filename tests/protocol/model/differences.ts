/**
 * Changes to the code that the replay of a model's traces must notice.
 *
 * @module
 */

import type { Change } from "../simulation/mutants/mutant.ts";

/** The changes of each difference. Its name begins with the number of the rule. */
export type Differences = Readonly<Record<string, readonly Change[]>>;

const EARLIER = "(original, ...args) => original(...args) - 1000";
const LATER = "(original, ...args) => original(...args) + 1000";

/** Differences in the kernel. The last three keep it safe, and must fail the replay all the same. */
export const DIFFERENCES: Differences = {
  "3: a vote need not be free": [{ of: "isHeldAgainst", instead: "() => false" }],
  "18: a voter that has ended votes": [
    { of: "mayVote", instead: "() => true" },
    { of: "vote", in: "lease/acceptor", without: ["hasLeft"] },
    { of: "support", in: "lease/support", without: ["hasLeft"] },
  ],
  "19: a newer answer counts": [{ of: "mayCount", instead: "() => true" }],
  "21: a vote outlasts the set's timeout": [{ of: "withinSet", instead: "(_, self, sentAt) => sentAt" }],
  "21: half of the current set": [{ of: "quorumOf", instead: "(_, rule, size) => Math.ceil(size / 2)" }],
  "22: a lease needs no confirmation": [{ of: "validAt", instead: "() => ({ now: Infinity, wall: Infinity })" }],
  "25: a shorter wait": [{ of: "lapsesAt", instead: EARLIER }],
  "24: a set is dropped early": [{ of: "outvotedAt", instead: EARLIER }],
  "26: a shorter wait": [{ of: "blankEnds", instead: EARLIER }],
  "28: an end frees the votes": [{
    of: "freeGone",
    instead: "(original, self, ends) => original(self, { ...ends, gone: [...ends.gone, ...ends.ended] })",
  }],
  "25: stood is overstated": [{ of: "stoodFor", instead: LATER }],
  "25: a newcomer watches nothing itself": [{ of: "waitEnds", swap: ["OWN_SHARE", "0"] }],
  "26: a longer wait": [{ of: "blankEnds", instead: LATER }],
  "29: no set lapses at once": [{ of: "isOfPredecessors", instead: "() => false" }],
};

/** `RunLease` calls `needsWinner` when it sends a renewal, and again at the answer. */
function inRenewal(needsWinner: string): readonly Change[] {
  return [{ of: "RunLease.#write", swap: ["needsWinner", `(${needsWinner})`] }];
}

function inTakeover(wait: string): readonly Change[] {
  return [{ of: "takeoverAfter", instead: `(real, record, isLeader) => ${wait}` }];
}

/** Weakened rules in the code of jobs. */
export const JOB_DIFFERENCES: Differences = {
  "1: a refused claim counts": [{ of: "RecordStore.propose", swap: ["text", "text && next"] }],
  "1: work begins without a lease": [{ of: "RunLease.claim", without: ["withdraw", "#leftOfLease"] }],
  "1: an unused claim stays": [{ of: "RecordStore.withdraw", without: ["#unused", "set"] }],
  "2: any member replaces a run without a lease": inTakeover("real(record, isLeader || !record.lease)"),
  "3: a shorter wait": inTakeover("real(record, isLeader) / 2"),
  "3: the winner does not wait": inTakeover("isLeader ? 0 : real(record, isLeader)"),
  "3: leaderWaits serves any member": inTakeover("real(record, isLeader || !!record.lease)"),
  "3: a text comes back": [{ of: "formatJob", instead: "(real, record) => real({ ...record, renewals: undefined })" }],
  "4: a lease counts before the answer": inRenewal("this.#lease = lease && { sentAt, ms }, needsWinner"),
  "4: a lease counts from the answer": inRenewal("Object.assign(sentAt, this.#moment()), needsWinner"),
  "4: a renewal may be shorter": [{ of: "RunLease.#duration", swap: ["ms", "missing"] }],
  "4: no allowance for drift": [{ of: "RunLease.#leftOfLease", swap: ["drift", "drift * 0"] }],
  "5: the lead counts under any lease": [{ of: "needsWinner", instead: "() => true" }],
  "5: the lead counts until the answer": inRenewal("(lease) => this.#writing === undefined || needsWinner(lease)"),
  "5: the lease counts until the answer": [{ of: "RunLease.#write", without: ["#lease", "undefined"] }],
  "6: any later lead counts": [{ of: "RunLease.#leftOfElection", without: ["token", "#lead"] }],
  "6: a run without a lease goes on": [{ of: "RunLease.review", without: ["#lapse"] }],
  "7: two runners share a token": [{ of: "tokenAfter", without: ["runner", "last"] }],
  "8: an outcome replaces any text": [{ of: "showsRunOf", swap: ["isSameRun", "(() => true)"] }],
};
