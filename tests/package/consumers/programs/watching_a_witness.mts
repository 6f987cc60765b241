// A program that tests its handling of a witness with a fake.
import assert from "node:assert/strict";
import { FakeDemocracy, memoryNetwork } from "@polis/democracy/testing";

const democracy = new FakeDemocracy({ witness: memoryNetwork().witness(), outage: 60_000, patient: true });
await democracy.updateWitness({ isAway: true, error: "refused", lastContact: 1, lastsUntil: 2, version: 3 });
await democracy.updateWitness({ waitsFor: "notice", waitsUntil: 4 });
const { isAway, waitsFor } = democracy.quorum().witness!;
assert.deepEqual([isAway, waitsFor], [true, "notice"]);
await democracy.close();
console.log("done");
