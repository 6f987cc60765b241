/** Members of the last release prove their store to a starting member of today's. In virtual time. */

import { assertEquals, assertMatch } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { MemoryWitness } from "../../../src/testing/memory_witness.ts";
import { clusterOf, MODULES, today } from "../../protocol/virtual_cluster.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const lack = await whyNoHistory();

Deno.test(skipIf(lack, "a replica on a copy fails when it is upgraded, and joins with its peers' store"), async () => {
  const release = await loadRelease(LAST_RELEASE.commit, ...MODULES);
  await using cluster = clusterOf();
  const [witness, copy] = [new MemoryWitness(cluster.clock), new MemoryWitness(cluster.clock)];
  const [leader] = [0, 1].map((index) => cluster.join(release, index, { cluster: "billing", witness }));
  await cluster.advance(20_000);
  await copy.swap("billing", undefined, await witness.read("billing"));
  const [{ token }, errors] = [leader, []];
  const start = async (code, store) => {
    const member = cluster.join(code, 2, { cluster: "billing", witness: store });
    member.on("error", ({ message }) => errors.push(message));
    await cluster.advance(3000);
    const followed = member.leader()?.id;
    await Promise.all([member.close(), cluster.advance(5000)]);
    return followed;
  };
  assertEquals([await start(release, copy), await start(today, copy)], [leader.id, undefined]);
  assertEquals([await start(release, witness), await start(today, witness)], [leader.id, leader.id]);
  assertEquals([errors.length, leader.token], [1, token]);
  assertMatch(errors[0], /writes to another store/u);
});
