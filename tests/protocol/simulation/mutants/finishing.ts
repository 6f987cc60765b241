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

const STOP = { under: "api" };
const OUTAGE_BUGS: Readonly<Record<string, Change>> = {
  "a shard's time to save begins in the outage": {
    of: "isWitnessBack",
    instead: "(_, { named }) => named.awaitingWitness.size > 0",
  },
  "a member that was replaced repeats a stop": { of: "endOutage", swap: ["inTouch", "true"] },
  "a member waits for the witness beside another lineage": {
    of: "hearLineage",
    without: ["endOutage"],
  },
  "a voter elects a newcomer beside a finishing member": { of: "objectsTo", instead: "() => false" },
  "a stop is repeated without the fence": { ...STOP, of: "Stop.#mayRepeat", without: ["isUsed"] },
  "a stop is repeated without its lease": { ...STOP, of: "Stop.#mayRepeat", swap: ["this.#isLeased", "true"] },
  "a stop is repeated after it got past the fence": {
    ...STOP,
    of: "StopFence.onRow",
    swap: ['"reached"', '"unsaved"'],
  },
  "a failed stop writes beside its repeat": { ...STOP, of: "StopFence.onRow", swap: ["WRITES_TWICE", "undefined"] },
};

function foundBy(byTests: string, bugs: Readonly<Record<string, Change>>): Mutant[] {
  return Object.entries(bugs).map(([bug, change]) => ({ bug, changes: [change], byTests }));
}

export const FINISHING: readonly Mutant[] = [
  ...foundBy("tests/core/finishing_test.ts", BUGS),
  ...foundBy("tests/api/shard_stop_test.ts", OUTAGE_BUGS),
  ...foundBy("tests/api/large_outage_slow_test.ts", {
    "a finishing member loses touch with the voters of a large cluster": {
      of: "isFinishingShard",
      instead: "() => false",
    },
  }),
];
