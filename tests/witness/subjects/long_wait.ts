/**
 * The wait for lost voters, during which the new members restart.
 *
 * @module
 */

import { assert, assertEquals, assertGreaterOrEqual, assertLess } from "@std/assert";
import type { Witness } from "../../../src/contracts/witness.ts";
import { type MemberCode, OUTAGE, SteppedCluster, TIMEOUT } from "./stepped_cluster.ts";

/**
 * Throws unless the store keeps the wait's progress, and the last members go on from there. The members `before` the
 * restart are today's by default.
 */
export async function keepsWait(store: Witness, before?: MemberCode): Promise<void> {
  await using cluster = await SteppedCluster.open(store, 3);
  const voter = cluster.start(2);
  await cluster.until("the voter leads", () => voter.democracy.isLeader());
  await cluster.crash(voter);

  const first = [cluster.start(0, before), cluster.start(1, before)];
  await cluster.until("half of the wait is stored", () => (cluster.stored!.stood ?? 0) >= OUTAGE / 2);
  await cluster.crash(...first);
  const second = [cluster.start(0), cluster.start(1)];
  await cluster.until("a newcomer leads", () => second.some(({ democracy }) => democracy.isLeader()));

  const [notice, ...progress] = cluster.writes.filter((write) => write.notice);
  for (const { version, stood, at } of progress) {
    assertEquals(version, notice!.version);
    assertGreaterOrEqual(at - notice!.at, stood!, "the record overstates the wait");
  }
  assert(progress.some(({ by }) => second.includes(by)), "the restarted members add to the progress");
  const end = cluster.writes.find(({ version }) => version === notice!.version + 1)!;
  assertEquals([end.notice, end.stood], [false, undefined]);
  assertGreaterOrEqual(end.at - notice!.at, OUTAGE);
  assertLess(end.at - notice!.at, OUTAGE + 10 * TIMEOUT, "the restart has begun the wait again");
}
