/** A leader is finishing its work while members of another release restart around it. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { createWire } from "../../../src/wire/wire.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { clusterOf, MODULES, today } from "../../protocol/virtual_cluster.ts";
import { collecting } from "../../support/harness/logged.ts";

const why = await whyNoHistory();

Deno.test(skipIf(why, "54441da3 neither waits for a finishing member nor warns of its datagrams"), async () => {
  const release = await loadRelease("54441da3", ...MODULES);
  await using cluster = clusterOf();
  const work = Promise.withResolvers();
  const leader = cluster.join(today, 0, { patience: 20_000 });
  for (const election of [leader, leader.election("named")]) void election.whileLeading(() => work.promise);
  const followers = [1, 2].map((index) => cluster.join(release, index));
  await cluster.advance(3000);
  assert(leader.isLeader());
  await Promise.all([...followers.map((member) => member.close()), cluster.advance(1500)]);
  assertMatch(leader.quorum().why, /waits for the former leader/u);

  const warnings = [];
  const restarted = [1, 2].map((index) => cluster.join(release, index, { logger: collecting(warnings) }));
  const named = restarted[0].election("named");
  leader.election("later");
  await cluster.advance(5000);
  work.resolve();
  assert(restarted[0].isLeader() && named.isLeader());
  assertEquals(restarted[0].elections().later?.id, leader.id, "it has read the list that has the flag");
  assertEquals([warnings, restarted[0].stats().dropped.malformed], [[], 0]);
});

const FIRST_WITH_FLAG = RELEASES.findIndex(({ commit }) => commit === "8afcfa6f");

for (const [index, { commit, wire }] of RELEASES.entries()) {
  if (wire !== 2) continue;
  Deno.test(skipIf(why, `${commit} reads an election list with the flag isFinishing`), async () => {
    const release = await loadRelease(commit, "wire/wire");
    const [from, to] = ["a".repeat(16), "b".repeat(16)];
    const entry = { election: "orders", stands: true, term: 0 };
    const list = { kind: "list", since: 0, through: 1, key: "a", entries: [{ ...entry, isFinishing: true }] };
    const bytes = createWire({ cluster: "c", secrets: [], boot: from }).seal(to, list);
    assertEquals(release.createWire({ cluster: "c", secrets: [], boot: to }).open(bytes).packet.payload.entries, [
      index < FIRST_WITH_FLAG ? entry : list.entries[0],
    ]);
  });
}

Deno.test(skipIf(why, "8afcfa6f and today wait for each other's finishing member"), async () => {
  const release = await loadRelease("8afcfa6f", ...MODULES);
  for (const [first, others] of [[today, release], [release, today]]) {
    await using cluster = clusterOf();
    const work = Promise.withResolvers();
    using _ended = { [Symbol.dispose]: work.resolve };
    const leader = cluster.join(first, 0, { patience: 20_000 });
    for (const election of [leader, leader.election("named")]) void election.whileLeading(() => work.promise);
    const followers = [1, 2].map((index) => cluster.join(others, index));
    await cluster.advance(3000);
    assert(leader.isLeader());
    await Promise.all([...followers.map((member) => member.close()), cluster.advance(1500)]);

    const members = [leader, ...[1, 2].map((index) => cluster.join(others, index))];
    const elections = members.flatMap((member) => [member, member.election("named")]);
    const leads = () => elections.filter((election) => election.isLeader()).length;
    await cluster.advance(5000);
    assertEquals(leads(), 0);
    work.resolve();
    await cluster.advance(3000);
    assertEquals(leads(), 2);
  }
});
