// A program whose replicas start together, and each start only their share of the shards.
import assert from "node:assert/strict";
import type { SpreadOptions } from "@polis/democracy";
import { memoryNetwork } from "@polis/democracy/testing";

const network = memoryNetwork();
const witness = network.witness();
const options: SpreadOptions = { gather: 5000 };
const starts: number[] = [0, 0];
for (const index of starts.keys()) {
  const member = network.join({ source: `10.0.0.${index + 1}:7000`, cluster: "shop", witness });
  member.spread(["a", "b", "c", "d"], { start: () => starts[index]! += 1 }, options);
  await network.advance(3000);
}
await network.close();
assert.deepEqual(starts, [2, 2]);
console.log("done");
