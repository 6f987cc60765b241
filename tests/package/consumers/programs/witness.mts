// A program whose voters a witness records.
import assert from "node:assert/strict";
import { Democracy, type Witness, WitnessError, type WitnessInfo, type WitnessOptions } from "@polis/democracy";
import { memoryNetwork, type MemoryWitness, type WitnessConditions } from "@polis/democracy/testing";

const texts = new Map<string, string>([["taken", "not a record"]]);
const own: Witness = {
  place: "pod-uid",
  patient: false,
  read: (key) => Promise.resolve(texts.get(key)),
  swap: (key, expected, next) => Promise.resolve(texts.get(key) === expected && texts.set(key, next).has(key)),
};
const options: WitnessOptions = {
  source: "127.0.0.1:0",
  witness: own,
  outage: 60_000,
  patient: false,
  broadcast: false,
};
const refused = new Democracy({ ...options, cluster: "taken" });
assert.ok(await new Promise((resolve) => refused.on("error", resolve)) instanceof WitnessError);
await refused.close();

const network = memoryNetwork();
const witness: MemoryWitness = network.witness();
const member = network.join({ cluster: "billing", source: "10.0.0.1:7000", witness });
await network.until(() => member.isLeader());
assert.ok(await witness.read("billing"));
assert.equal(await witness.swap("billing", undefined, "text"), false);
assert.ok(witness.reads > 0 && witness.writes > 0);
const conditions: WitnessConditions = { away: true, delay: 1 };
witness.set(conditions);
await network.advance(8000);
const { isAway, error, lastContact, lastsUntil, version, waitsUntil }: WitnessInfo = member.quorum().witness!;
assert.deepEqual([isAway, typeof error, lastsUntil! > lastContact!, version, waitsUntil], [
  true,
  "string",
  true,
  1,
  null,
]);
witness.clear();
await network.close();
console.log("done");
