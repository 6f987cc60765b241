// A program whose own witness asks for the timing of the package's stores.
import assert from "node:assert/strict";
import type { Witness } from "@polis/democracy";
import { memoryNetwork } from "@polis/democracy/testing";

const network = memoryNetwork();
const store = network.witness();
const witness: Witness = {
  adaptiveOutage: true,
  machine: "the-only-one",
  read: (key, signal) => store.read(key, signal),
  swap: (key, expected, next, signal) => store.swap(key, expected, next, signal),
};
for (const [cluster, adaptiveOutage, isLong] of [["new", undefined, false], ["former", false, true]] as const) {
  const join = (host: number) =>
    network.join({ cluster, source: `10.0.0.${host}:${isLong ? 7000 : 7001}`, witness, adaptiveOutage });
  const member = join(1);
  join(2);
  await network.advance(10_000);
  const { lastContact, lastsUntil } = member.quorum().witness!;
  assert.equal(lastsUntil! - lastContact! > 15_000, isLong);
}
await network.close();
console.log("done");
