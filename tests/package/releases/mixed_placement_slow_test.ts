/** Shards beside members of d471c322, which lack `gather` and place vacant shards in another order. In virtual time. */

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { clusterOf, MODULES, today } from "../../protocol/virtual_cluster.ts";

const why = await whyNoHistory();
const release = why === undefined && await loadRelease("d471c322", ...MODULES);
const SHARDS = Array.from({ length: 48 }, (_, index) => `orders-${index}`);

for (const olds of [[0], [2], [0, 1], [1, 2]]) {
  Deno.test(skipIf(why, `shards run at once and come to rest if members ${olds} are of d471c322`), async () => {
    const codes = [0, 1, 2].map((index) => olds.includes(index) ? release : today);
    await using cluster = clusterOf(...codes);
    let starts = 0;
    const spread = (member) => member.spread(SHARDS, { start: () => starts++ }, { gather: 60_000 });
    const spreads = cluster.members.map(spread);
    const counts = () => spreads.map((each) => each.owned().length);
    const assertRuns = async (within) => {
      await cluster.advance(within);
      assertEquals(counts().reduce((sum, count) => sum + count), SHARDS.length);
    };
    const assertRests = async (expected, mostStarts) => {
      await cluster.advance(8000);
      assertEquals(counts(), expected);
      assertLessOrEqual(starts, mostStarts);
      starts = 0;
      await cluster.advance(15_000);
      assertEquals(starts, 0);
    };
    await assertRuns(3000);
    await assertRests([16, 16, 16], 52);
    for (const index of codes.keys()) {
      void cluster.members[index].close();
      // If the two others both take themselves for a shard's target, their split vote lasts a timeout.
      await assertRuns(1200);
      await assertRests([24, 24, 24].with(index, 0), 20);
      spreads[index] = spread(cluster.join(codes[index], index));
      await assertRests([16, 16, 16], 20);
    }
  });
}
