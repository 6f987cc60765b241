/**
 * Members of releases beside today's, which write `stood` into a notice without changing its version. Those of 0.6.0
 * ignore that field, and those of 0.7.0 read and write it.
 */

import { assert, assertEquals, assertGreaterOrEqual, assertLess } from "@std/assert";
import { SYSTEM_CLOCK } from "../../../src/base/clock.ts";
import { MemoryWitness } from "../../../src/testing/memory_witness.ts";
import { keepsWait } from "../../witness/subjects/long_wait.ts";
import { MEMBER_MODULES, OUTAGE, SteppedCluster, TIMEOUT } from "../../witness/subjects/stepped_cluster.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const why = await whyNoHistory();
const release = why === undefined ? await loadRelease("7a7a5afd", ...MEMBER_MODULES) : undefined;

/** Lets `stood` grow just before the next removal of a notice arrives, which then has to be repeated. */
function overtakeRemoval(store) {
  store.swap = async (key, expected, next) => {
    const swap = MemoryWitness.prototype.swap.bind(store, key, expected);
    if (next.includes('"notice":false')) {
      delete store.swap;
      await swap(expected.replace(/(?<="stood":)\d+/u, (stood) => Number(stood) + 1));
    }
    return swap(next);
  };
}

Deno.test(skipIf(why, "0.6.0 ends its wait on time while today's member writes the progress"), async () => {
  await using cluster = await SteppedCluster.open(new MemoryWitness(SYSTEM_CLOCK), 3);
  const voter = cluster.start(2, release);
  await cluster.until("the voter leads", () => voter.democracy.isLeader());
  await cluster.crash(voter);

  const [today, old] = [cluster.start(0), cluster.start(1, release)];
  await cluster.until("most of the wait is stored", () => cluster.stored.stood >= 0.8 * OUTAGE);
  await cluster.crash(today);
  await cluster.until("the old member leads", () => old.democracy.isLeader());

  const notice = cluster.writes.find((write) => write.notice);
  const end = cluster.writes.find(({ version }) => version === notice.version + 1);
  assert(end.by === old);
  assertGreaterOrEqual(end.at - notice.at, OUTAGE);
  assertLess(end.at - notice.at, OUTAGE + 10 * TIMEOUT, "the progress has begun its wait again");
});

Deno.test(skipIf(why, "a voter of 0.6.0 removes a notice whose progress grows, and keeps its lead"), async () => {
  const store = new MemoryWitness(SYSTEM_CLOCK);
  await using cluster = await SteppedCluster.open(store, 2);
  const voter = cluster.start(1, release);
  await cluster.until("the voter leads", () => voter.democracy.isLeader());
  const { token } = voter.democracy;

  voter.hasNetwork = voter.hasStore = false;
  cluster.start(0);
  await cluster.until("the progress is stored", () => cluster.stored.stood > 0);
  const { version } = cluster.stored;
  overtakeRemoval(store);
  voter.hasStore = true;
  await cluster.until("the notice is gone", () => !cluster.stored.notice);

  assert(cluster.refused.includes(voter) && cluster.stored.by === voter);
  assertEquals([cluster.stored.version, cluster.stored.stood], [version + 1, undefined]);
  const removedAt = cluster.now;
  await cluster.until("an outage has passed", () => cluster.now >= removedAt + OUTAGE);
  assertEquals([voter.democracy.isLeader(), voter.democracy.token], [true, token]);
});

Deno.test(skipIf(why, "a wait goes on after an upgrade from 0.7.0, and after a rollback"), async () => {
  const old = await loadRelease("2d318ad2", ...MEMBER_MODULES);
  await keepsWait(new MemoryWitness(SYSTEM_CLOCK), old, undefined);
  await keepsWait(new MemoryWitness(SYSTEM_CLOCK), undefined, old);
});
