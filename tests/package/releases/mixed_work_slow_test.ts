/** Work that fails on one of today's members, beside members of e258c760, in virtual time. */

import { assert, assertEquals, assertGreaterOrEqual } from "@std/assert";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { clusterOf, MODULES, today } from "../../protocol/virtual_cluster.ts";

const why = await whyNoHistory();
const release = why === undefined && await loadRelease("e258c760", ...MODULES);
const ignore = () => {};

Deno.test(skipIf(why, "e258c760 keeps elections and shards from a member that is held down"), async () => {
  await using cluster = clusterOf(today, release, release);
  let running = 0;
  let tries = 0;
  for (const [index, member] of cluster.members.entries()) {
    const start = ({ signal }) => {
      if (index === 0) return cluster.failAfter(70_000).finally(() => tries += 1);
      running += 1;
      signal.addEventListener("abort", () => running -= 1);
    };
    member.spread([..."abcdef"], { start });
    for (const name of "uvwxyz") void member.election(name).whileLeading(start);
  }
  await cluster.advance(160_000);
  assertGreaterOrEqual(tries, 6, "two shards and an election have failed twice");
  for (let count = 0; count < 10; count++) {
    assertEquals(running, 12);
    await cluster.advance(10_000);
  }
});

Deno.test(skipIf(why, "an offered lead passes a member of e258c760, which does not answer"), async () => {
  await using cluster = clusterOf(today, release, today);
  const [first, old, third] = cluster.members;
  void old.whileLeading(ignore);
  await cluster.advance(3000);
  assert(first.isLeader());
  first.lead(() => cluster.failAfter(0)).catch(ignore);
  await cluster.advance(3000);
  void old.resign();
  await cluster.advance(15_000);
  assert(first.isLeader());
  void third.lead(ignore);
  await cluster.advance(11_000);
  assert(third.isLeader());
});
