/** How often failing shards and broken members restart the healthy shards. In virtual time. */

import { assertGreaterOrEqual, assertLessOrEqual } from "@std/assert";
import { nextRandom } from "../../src/core/util/random.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { namesOf } from "./shard_names.ts";

const MINUTE = 60_000;

/**
 * Four members run 24 healthy shards, three that fail about once a minute, and `revoked` ones that never start. Nothing
 * starts on `broken` of the members. Returns the counts of 20 minutes, summed over ten seeds.
 */
async function play(revoked, broken) {
  const counts = { failures: 0, restarts: 0 };
  for (let seed = 1; seed <= 10; seed++) {
    await using network = memoryNetwork({ seed });
    const random = { word: seed };
    const names = [...namesOf(24, "healthy"), ...namesOf(3, `flaky-${seed}`), ...namesOf(revoked, "revoked")];
    let isCounting = false;
    for (const [index, member] of network.cluster(4).entries()) {
      member.spread(names, {
        async start({ name, signal }) {
          const isHealthy = name.startsWith("healthy");
          if (isHealthy && index >= broken) return void (isCounting && counts.restarts++);
          const isFlaky = name.startsWith("flaky") && index >= broken;
          await network.sleep(isFlaky ? 2 * MINUTE * nextRandom(random) : 200);
          if (isCounting && isFlaky && !signal.aborted) counts.failures++;
          throw new Error("The connection is lost");
        },
      });
    }
    await network.advance(MINUTE);
    isCounting = true;
    await network.advance(20 * MINUTE);
    isCounting = false;
  }
  return counts;
}

for (const broken of [0, 1, 2]) {
  Deno.test(`with ${broken} broken members, revoked tenants add few restarts to those of flaky shards`, async () => {
    const [without, beside] = [await play(0, broken), await play(3, broken)];
    assertGreaterOrEqual(without.failures, 500);
    assertLessOrEqual(without.restarts, without.failures / 3);
    assertLessOrEqual(beside.restarts, 1.25 * without.restarts);
  });
}
