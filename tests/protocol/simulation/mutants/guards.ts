/**
 * Bugs in voters that show only when messages are late, a process leaves, or a table is full.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const GUARDS: readonly Mutant[] = [
  {
    bug: "a deferred claim is answered before the vote is free",
    changes: [{ of: "reviewDeferred", without: ["isVoteFree"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a deferred claim still counts as in office",
    changes: [{ of: "deferredClaim", without: ["inOffice"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a deferred claim is never granted",
    changes: [{ of: "deferClaim", instead: "() => {}" }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "an older vote replaces a newer one of the same process",
    changes: [{ of: "refusalOf", without: ["isHolder", "term", "stale-term"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a release of an older term frees a newer vote",
    changes: [{ of: "release", without: ["state", "term"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a vote of an ended epoch is in force again",
    changes: [{
      of: "forceEnds",
      instead:
        "(real, self, holder) => real(self, holder && { ...holder, epoch: self.acceptor.supports.get(holder.boot)?.epoch })",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a late part is carried out after its support has lapsed",
    changes: [{
      of: "support",
      instead:
        "(real, self, from, request) => { const known = self.acceptor.supports.get(from); if (known?.sequence === request.sequence && self.context.now >= known.expiresAt) known.sequence--; return real(self, from, request); }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a release prolongs support",
    changes: [{
      of: "takeRelease",
      instead:
        "(real, self, peer, from, message) => { const known = self.lease.acceptor.supports.get(from); if (known) known.expiresAt = self.context.now + self.context.config.timeout; real(self, peer, from, message); }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a quarantined voter acknowledges no support",
    changes: [{
      of: "takeRequest",
      instead: "(real, self, ...rest) => isQuarantined(self.lease) ? undefined : real(self, ...rest)",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a successor names its predecessor by the term alone",
    changes: [{ of: "isReleasedTo", without: ["succeeds", "boot"] }],
    byTests: "tests/protocol/sweeps/forgotten_promises_slow_test.ts",
  },
  {
    bug: "a leader grants a successor the term that it still holds",
    changes: [{
      of: "isReleasedTo",
      instead: "(real, self, ...rest) => real({ ...self, proposer: { candidacies: new Map() } }, ...rest)",
    }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a process that leaves keeps its support",
    changes: [{ of: "endSupport", without: ["expiresAt"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a late request renews the support of a process that left",
    changes: [{ of: "endSupport", without: ["sequence"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a process that leaves ends the support of an earlier process too",
    changes: [{
      of: "endSupport",
      instead:
        "(real, self) => { for (const boot of self.acceptor.supports.keys()) if (!self.observer.isAlive(boot)) real(self, boot); }",
    }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a forgotten election leaves no floor",
    changes: [{ of: "forget", in: "lease/acceptor", without: ["forgottenTerm"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "an election is forgotten while its vote is in force",
    changes: [{ of: "forget", in: "lease/acceptor", without: ["isInForce"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a leader does not regain a vote below the floor",
    changes: [{
      of: "refusalOf",
      instead:
        "(real, self, from, known, claim) => claim.term <= self.acceptor.forgottenTerm ? 'forgotten' : real(self, from, known, claim)",
    }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "support is evicted while it is in force",
    changes: [{ of: "makeRoom", in: "lease/support", without: ["now", "expiresAt"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "the sequence of a live process is evicted",
    changes: [{ of: "makeRoom", in: "lease/support", without: ["isAlive"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
];
