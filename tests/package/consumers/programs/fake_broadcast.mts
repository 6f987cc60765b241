// A test of code that learns of the lead from a BroadcastChannel.
import assert from "node:assert/strict";
import { BroadcastChannel } from "node:worker_threads";
import { FakeDemocracy, type FakeOptions } from "@polis/democracy/testing";

const channel = new BroadcastChannel("leads");
const elected = new Promise<Record<string, unknown>>((resolve) => {
  channel.onmessage = (event) => {
    const { data } = event as { data: Record<string, unknown> };
    if (data.type === "elected") resolve(data);
  };
});
const options: FakeOptions = { id: "a", cluster: "billing", broadcast: "leads" };
const fake = new FakeDemocracy(options);
await fake.elect();
const { cluster, self, id, term } = await elected;
assert.deepEqual({ cluster, self, id, term }, { cluster: "billing", self: "a", id: "a", term: 1 });
channel.close();
await fake.close();
console.log("done");
