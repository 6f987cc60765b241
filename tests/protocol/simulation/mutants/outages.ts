/**
 * Bugs in the choice of voters and of their outage, and in who reads the record. They cost time, not safety.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

const byTests = "tests/protocol/witness/outage_slow_test.ts";

export const OUTAGES: readonly Mutant[] = [
  {
    bug: "voters on one machine get the long outage",
    changes: [{ of: "isInOneDomain", instead: "() => false" }, { of: "isLopsided", instead: "() => false" }],
    byTests,
  },
  { bug: "no set gets the long outage", changes: [{ of: "isSettled", instead: "() => false" }], byTests },
  {
    bug: "the voters are chosen without regard to their machines",
    changes: [{ of: "distributeVoters", instead: "(real, nominees, count) => nominees.slice(0, count)" }],
    byTests,
  },
  {
    bug: "new members count as settled",
    changes: [{ of: "areMostNew", instead: "() => false" }],
    byTests,
  },
  {
    bug: "one machine keeps most voters of a settled cluster",
    changes: [{ of: "trimVoters", instead: "(real, voters) => voters" }],
    byTests,
  },
  {
    bug: "voters that are mostly on one machine get the long outage",
    changes: [{ of: "riskOf", swap: ["isLopsided", "(() => false)"] }],
    byTests,
  },
  { bug: "a peer's notices leave the outage long", changes: [{ of: "isPeerCutOff", instead: "() => false" }], byTests },
  {
    bug: "a terminating voter leaves the outage long",
    changes: [{ of: "riskOf", instead: "(real, circumstances) => real({ ...circumstances, terminating: [] })" }],
    byTests,
  },
  {
    bug: "the voters are chosen without regard to their zones",
    changes: [{ of: "zonesOf", instead: "() => undefined" }],
    byTests: "tests/protocol/witness/platform_slow_test.ts",
  },
  {
    bug: "terminating members stay voters",
    changes: [{ of: "withoutTerminating", instead: "(real, self, staying, nominees) => nominees" }],
    byTests: "tests/protocol/witness/platform_slow_test.ts",
  },
  {
    bug: "members that know the zones overwrite the choice of those that do not",
    changes: [{ of: "mayFollowPlatform", instead: "() => true" }],
    byTests: "tests/protocol/witness/platform_slow_test.ts",
  },
  {
    bug: "members with different lists overwrite each other",
    changes: [{ of: "mayImprove", instead: "() => true" }],
    byTests: "tests/protocol/witness/platform_slow_test.ts",
  },
  {
    bug: "a peer that is only ahead counts as a mismatch",
    changes: [{ of: "forgetMismatch", instead: "() => {}" }],
    byTests: "tests/protocol/witness/ready_while_waiting_slow_test.ts",
  },
  {
    bug: "a member that only waits is not ready",
    changes: [{ of: "isOnlyWaiting", instead: "() => false" }],
    byTests: "tests/protocol/witness/ready_while_waiting_slow_test.ts",
  },
  {
    bug: "a cut that has healed leaves the outage short",
    changes: [{ of: "mayBeBack", instead: "() => false" }],
    byTests,
  },
  {
    bug: "a lead stays on the lease of the former voters",
    changes: [{ of: "repeatMoves", instead: "() => {}" }],
    byTests: "tests/protocol/witness/holders_slow_test.ts",
  },
  {
    bug: "a member with the wrong secret becomes ready",
    changes: [{ of: "isMisconfigured", instead: "() => false" }],
    byTests: "tests/protocol/witness/unreachable_slow_test.ts",
  },
  {
    bug: "every voter reads for itself",
    changes: [{ of: "isReader", instead: "() => true" }],
    byTests: "tests/protocol/witness/reads_slow_test.ts",
  },
];
