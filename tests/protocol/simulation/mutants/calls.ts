/**
 * Bugs on the way between the core and the witness, and in when the witness's thread is believed.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const CALLS: readonly Mutant[] = [
  {
    bug: "an answer gets the time of the latest request",
    changes: [{
      of: "WitnessLink.take",
      under: "worker",
      swap: [
        "this.#follow(record, ticket)",
        "this.#follow(record, ticket = { ...ticket, sentAt: { ...ticket.sentAt, now: this.#askedAt } })",
      ],
    }],
    byTests: "tests/worker/witness_link_test.ts",
  },
  {
    bug: "a failed call shows that the record is missing",
    changes: [{ of: "WitnessLink.take", under: "worker", swap: ["error === undefined", "true"] }],
    byTests: "tests/worker/witness_link_test.ts",
  },
  {
    bug: "a changed text is taken for the last record",
    changes: [{ of: "WitnessLink.#read", under: "worker", swap: ["text === last?.text", "last !== undefined"] }],
    byTests: "tests/worker/witness_link_test.ts",
  },
  {
    bug: "a write expects the last text instead of its base",
    changes: [{
      of: "WitnessLink.callFor",
      under: "worker",
      swap: ["isSameStored(record, this.#last?.record)", "this.#last !== undefined"],
    }],
    byTests: "tests/worker/witness_link_test.ts",
  },
  {
    bug: "any record is taken for the known one",
    changes: [{ of: "WitnessLink.isKnownLineage", under: "worker", without: ["lineage"] }],
    byTests: "tests/worker/witness_link_test.ts",
  },
  {
    bug: "a refused swap is reported as stored",
    changes: [{
      of: "WitnessRelay.#serveRecord",
      under: "relay",
      swap: [
        "await store.swap(key, swap.expected, swap.next)",
        "(await store.swap(key, swap.expected, swap.next), true)",
      ],
    }],
    byTests: "tests/relay/relay_test.ts",
  },
  {
    bug: "a failed call is answered like a missing record",
    changes: [{ of: "WitnessRelay.#serveRecord", under: "relay", swap: ["{ ticket, ...failure }", "{ ticket }"] }],
    byTests: "tests/relay/relay_test.ts",
  },
  {
    bug: "a refused last write counts as done",
    changes: [{ of: "WitnessRelay.finish", under: "relay", swap: ["stored.includes(false)", "false"] }],
    byTests: "tests/relay/relay_test.ts",
  },
  {
    bug: "the Lease is swapped whatever text it has",
    changes: [{ of: "LeaseWitness.swap", under: "kubernetes", without: ["ownTextIn", "lease"] }],
    byTests: "tests/kubernetes/witness_test.ts",
  },
  {
    bug: "every witness's thread counts as reaching the same store",
    changes: [{ of: "WitnessThread.#wire", under: "relay", swap: ["this.#isSameStore", "true"] }],
    byTests: "tests/relay/thread_test.ts",
  },
  {
    bug: "a thread counts as reaching the same store by default",
    changes: [{
      of: "WitnessThread.constructor",
      under: "relay",
      swap: ["this.#isSameStore = isSameStore", "this.#isSameStore = true"],
    }],
    byTests: "tests/relay/thread_test.ts",
  },
  {
    bug: "the workers keep a destination that has changed",
    changes: [{ of: "WitnessThread.noteDestination", under: "relay", without: ["post"] }],
    byTests: "tests/relay/thread_test.ts",
  },
  {
    bug: "a thread may fetch the first record from any store",
    changes: [{ of: "WitnessRoute.#mayThreadBegin", under: "relay", swap: ["this.thread.isSameStore", "true"] }],
    byTests: "tests/relay/route_test.ts",
  },
  {
    bug: "a thread is believed without the known record",
    changes: [{ of: "WitnessRoute.#mayThreadBegin", under: "relay", without: ["hasRecord"] }],
    byTests: "tests/relay/route_test.ts",
  },
  {
    bug: "the first call names no destination",
    changes: [{ of: "WitnessRoute.#sendToThread", under: "relay", without: ["destination", "hasRecord"] }],
    byTests: "tests/relay/route_test.ts",
  },
  {
    bug: "a thread may create a record that was lost",
    changes: [{ of: "WitnessRoute.#suitsThread", under: "relay", swap: ["!creates", "true"] }],
    byTests: "tests/relay/route_test.ts",
  },
  {
    bug: "a thread's answer from another store is believed",
    changes: [{
      of: "WitnessRoute.#takeFromThread",
      under: "relay",
      swap: ["this.#owner.link.isKnownLineage(record)", "true"],
    }],
    byTests: "tests/relay/route_test.ts",
  },
  {
    bug: "an exit's writes to another store count as done",
    changes: [{ of: "WitnessRoute.exit", under: "relay", swap: ["link.isKnownLineage(record)", "true"] }],
    byTests: "tests/relay/route_test.ts",
  },
  {
    bug: "a thread does not compare its destination",
    changes: [{ of: "checkDestination", under: "relay", without: ["ELSEWHERE"] }],
    byTests: "tests/relay/thread_test.ts",
  },
  {
    bug: "the thread of local() looks up its own home directory",
    changes: [{ of: "localWitness", under: "witness", swap: ["absoluteDirectory(directory)", "directory"] }],
    byTests: "tests/relay/thread_test.ts",
  },
  {
    bug: "a pod's thread may fetch the first record beside a former lock",
    changes: [{
      of: "podWitness",
      under: "kubernetes",
      swap: ["{ isSameStore: formerLock === undefined }", "{ isSameStore: true }"],
    }],
    byTests: "tests/relay/thread_test.ts",
  },
  {
    bug: "a pod's thread looks up its own server",
    changes: [{ of: "podWitness", under: "kubernetes", without: ["serverOf"] }],
    byTests: "tests/relay/thread_test.ts",
  },
];
