/**
 * Bugs that let members lead beside the old pods of a migration.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const FORMER_LOCK: readonly Mutant[] = [
  {
    bug: "a read does not renew the former lock",
    changes: [{ of: "FormerLock.read", under: "kubernetes", without: ["#hold"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a swap does not renew the former lock",
    changes: [{ of: "FormerLock.swap", under: "kubernetes", without: ["#hold"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a renewal that began before a call counts for it",
    changes: [{
      of: "FormerLock.#hold",
      under: "kubernetes",
      swap: ["renewals.succeeded > earlier", "renewals.succeeded >= earlier"],
    }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a lock that shows the members' name counts as renewed",
    changes: [{
      of: "FormerLock.#takeOrRenew",
      under: "kubernetes",
      swap: ["fieldsOf(lock) !== fieldsOf(first)", "true"],
    }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a renewal that conflicts counts as done",
    changes: [{ of: "FormerLock.#renew", under: "kubernetes", swap: ["lock !== undefined", "true"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a member shortens the duration that another relies on",
    changes: [{ of: "FormerLock.#renew", under: "kubernetes", swap: ["max", "min"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "the lock's duration is rounded down",
    changes: [{ of: "FormerLock.#renew", under: "kubernetes", swap: ["ceil", "floor"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "the lock is taken from a running old pod",
    changes: [{ of: "FormerLock.#checkFree", under: "kubernetes", without: ["#checkEnded"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "the witness's thread takes the lock",
    changes: [{ of: "FormerLock.#checkFree", under: "kubernetes", without: ["#onlyRenews"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "the lock is created beside silent pods",
    changes: [{ of: "FormerLock.#checkFree", under: "kubernetes", without: ["#checkUnused"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "the lock is taken after one duration",
    changes: [{ of: "FormerLock.#checkEnded", under: "kubernetes", swap: ["TAKEOVER_WAIT", "1"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "an old pod's longer duration is ignored",
    changes: [{ of: "FormerLock.#checkEnded", under: "kubernetes", swap: ["max", "min"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "old pods may wait for less than the members' leases",
    changes: [{ of: "FormerLock.#checkEnded", under: "kubernetes", without: ["WitnessError"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a deleted lock counts as released",
    changes: [{ of: "FormerLock.#checkEnded", under: "kubernetes", without: ["record"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "an old pod's renewal does not restart the wait",
    changes: [{
      of: "FormerLock.#observe",
      under: "kubernetes",
      swap: ["text !== this.#old?.text", "this.#old === undefined"],
    }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "two renewals within a second look the same to an old pod",
    changes: [{ of: "LockObject.renew", under: "kubernetes", without: ["numberAt"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "a lock that an old pod has just created is overwritten",
    changes: [{ of: "LockObject.#newObject", under: "kubernetes", without: ["NO_VERSION"] }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
  {
    bug: "the outage may be longer than the former lock",
    changes: [{ of: "outageCapOf", under: "options", instead: "(real, ...args) => (real(...args), Infinity)" }],
    byTests: "tests/kubernetes/former_lock_options_test.ts",
  },
  {
    bug: "the witness that holds the former lock may be replaced",
    changes: [{ of: "checkFormerLock", under: "options", without: ["TypeError"] }],
    byTests: "tests/kubernetes/former_lock_options_test.ts",
  },
  {
    bug: "a renewal that has failed counts for the calls that waited for it",
    changes: [{
      of: "FormerLock.#hold",
      under: "kubernetes",
      swap: ["renewals.succeeded > earlier", "renewals.begun > earlier"],
    }],
    byTests: "tests/kubernetes/former_lock_rules_test.ts",
  },
];
