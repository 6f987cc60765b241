/**
 * A worker that reaches only the store, beside voters that hear each other.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import type { Witness } from "../../../src/contracts/witness.ts";
import { type MemberCode, OUTAGE, SteppedCluster, type SteppedMember } from "./stepped_cluster.ts";

/** Starts three idle voters with these codes, and then the worker. Resolves once its notice names it. */
async function beside(cluster: SteppedCluster, codes: readonly (MemberCode | undefined)[]) {
  const voters = codes.map((code, index) => cluster.start(index, code));
  const leader = (): SteppedMember | undefined => voters.find(({ democracy }) => democracy.isLeader());
  const hasSettled = (): boolean => cluster.stored?.sets.length === 1 && cluster.stored.sets[0]!.voters.length === 3;
  await cluster.until("three voters have a leader", () => hasSettled() && leader() !== undefined);
  const worker = cluster.start(3);
  worker.hasNetwork = false;
  worker.democracy.whileLeading(() => {}).catch(() => {});
  await cluster.until("a notice names the worker", () => cluster.stored!.waiter !== undefined);
  return { voters, worker, leader: leader()! };
}

/** Throws unless the store keeps the notice's waiter, so that the worker gets the seats. */
export async function movesSeats(store: Witness): Promise<void> {
  await using cluster = await SteppedCluster.open(store, 4);
  const { worker } = await beside(cluster, [undefined, undefined, undefined]);
  await cluster.until("the worker leads", () => worker.democracy.isLeader());
  assertEquals(cluster.writes.filter(({ notice, waiter }) => waiter !== undefined && !notice), []);
}

/** Throws unless voters of the `release` remove such notices, also from a peer's copy, and keep their leader. */
export async function toleratesWaiter(store: Witness, release: MemberCode): Promise<void> {
  await using cluster = await SteppedCluster.open(store, 4);
  const { voters, leader } = await beside(cluster, [release, release, release]);
  const { token } = leader.democracy;
  // The leader then only reads. Its followers learn of each notice from its copy, which names no waiter.
  leader.canWrite = false;
  const end = cluster.now + 1.5 * OUTAGE;
  await cluster.until("an outage has passed", () => cluster.now >= end);
  assertEquals(leader.democracy.token, token);
  assert(cluster.refused.some((member) => voters.includes(member)), "no write was made on a peer's copy");
}
