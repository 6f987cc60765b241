/** Members of the last release wait for a `stop` of today's that outlasts an outage. In virtual time. */

import { assertEquals } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { MemoryWitness } from "../../../src/testing/memory_witness.ts";
import { clusterOf, MODULES, today } from "../../protocol/virtual_cluster.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const lack = await whyNoHistory();

Deno.test(skipIf(lack, "the last release takes no shard that today's is finishing after an outage"), async () => {
  const release = await loadRelease(LAST_RELEASE.commit, ...MODULES);
  await using cluster = clusterOf();
  const witness = new MemoryWitness(cluster.clock);
  const { promise: saved, resolve: save } = Promise.withResolvers();
  const options = { cluster: "rooms", witness, outage: 15_000, weight: 1 };
  const spreads = [today, release, release].map((code, index) =>
    cluster.join(code, index, options).spread([..."abcdef"], {
      start() {},
      stop: () => isDirty && index === 0 && saved,
    })
  );
  const counts = () => spreads.map((spread) => spread.owned().length);
  let isDirty = false;
  await cluster.advance(30_000);
  assertEquals(counts(), [2, 2, 2]);
  const held = spreads[0].owned();
  isDirty = true;
  witness.set({ away: true });
  await cluster.advance(20_000);
  witness.set({ away: false });
  await cluster.advance(14_000);
  assertEquals([counts().reduce((a, b) => a + b), held.map((name) => spreads[1].owner(name))], [4, [null, null]]);
  save();
  await cluster.advance(500);
  assertEquals(counts().reduce((a, b) => a + b), 6);
});
