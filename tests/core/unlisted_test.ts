/** Tests members that a Service has never listed, in a cluster with a witness. */

import { assert, assertEquals } from "@std/assert";
import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { OUTAGE, Pods, TIMEOUT } from "./pods.ts";

const SHARDS = ["s0", "s1", "s2", "s3"];
const ALL = [DEFAULT_ELECTION, "job:mail", ...SHARDS];

/** The first `count` pods are not listed, and lead everything. They are the heaviest. */
function ledByUnlisted(setting, count = 1) {
  const pods = new Pods(setting);
  for (const pod of pods.all.slice(0, count)) pods.start(pod, ALL);
  pods.run(15 * TIMEOUT);
  assert(ALL.every((election) => pods.leaderOf(election)), "a Service that lists nobody should have leaders");
  return pods;
}

for (const sealed of [false, true]) {
  Deno.test(`an unlisted member hands each election to a listed one, ${sealed ? "with" : "without"} a secret`, () => {
    const pods = ledByUnlisted({ sealed });
    const [copy, ...listed] = pods.all.slice(0, 3);
    pods.list(listed);
    for (const pod of listed) pods.start(pod, ALL);
    const vacant = pods.run(8 * TIMEOUT, ALL);
    assertEquals(pods.leadsOf(copy, ALL), []);
    assert(vacant < TIMEOUT / 2, `an election was vacant for ${vacant} ms`);
    const wins = pods.winsOf(copy);
    pods.world.crash(pods.leaderOf(DEFAULT_ELECTION));
    pods.run(15 * TIMEOUT);
    assertEquals(pods.winsOf(copy), wins);
    assert(ALL.every((election) => pods.leaderOf(election)));
  });
}

Deno.test("an unlisted member that joins gets no shards, and no lead from a leader that closes", () => {
  const pods = new Pods({ sealed: true });
  const [copy, ...listed] = pods.all.slice(0, 3);
  pods.list(listed);
  for (const pod of listed) pods.start(pod, ALL);
  pods.run(5 * TIMEOUT);
  pods.start(copy, ALL);
  pods.run(5 * TIMEOUT);
  pods.close(pods.leaderOf(DEFAULT_ELECTION));
  pods.run(5 * TIMEOUT);
  assertEquals(pods.winsOf(copy), 0);
});

Deno.test("unlisted members share the elections that no listed member may lead", () => {
  const pods = ledByUnlisted({ sealed: true }, 2);
  const [one, other, web, ineligible] = pods.all;
  pods.list([web, ineligible]);
  pods.start(web, ["job:mail"]);
  pods.start(ineligible, ALL, { eligible: false });
  pods.run(8 * TIMEOUT);
  assertEquals(pods.leadsOf(web, ALL), [DEFAULT_ELECTION, "job:mail"]);
  assertEquals([one, other].map((pod) => pods.leadsOf(pod, SHARDS).length), [2, 2]);
});

Deno.test("an unlisted member with shards accepts another as its successor", () => {
  const pods = ledByUnlisted({ sealed: true });
  const [first, second, web] = pods.all;
  pods.list([web]);
  pods.start(web);
  pods.start(second, SHARDS);
  pods.run(8 * TIMEOUT);
  assertEquals(first.whyNotSuccessor(second.plan.name, pods.leadsOf(first, SHARDS)[0]), undefined);
});

Deno.test("an unlisted member takes over at once from the last listed one", () => {
  const pods = ledByUnlisted({ sealed: true }, 2);
  const listed = pods.all[2];
  pods.list([listed]);
  pods.start(listed, ALL);
  pods.run(8 * TIMEOUT);
  assertEquals(pods.leadsOf(listed, ALL), ALL);
  pods.close(listed);
  const vacant = pods.run(3 * TIMEOUT, ALL);
  assert(vacant < TIMEOUT, `an election was vacant for ${vacant} ms`);
});

for (const cause of ["is listed late", "has a stale list", "has a list that may leave members out"]) {
  Deno.test(`a new member that ${cause} keeps its leads`, () => {
    const pods = new Pods({ sealed: true, isComplete: !cause.includes("leave") });
    const [first, second] = pods.all;
    pods.start(first, [DEFAULT_ELECTION, "by weight"]);
    pods.run(2 * TIMEOUT);
    pods.list([second]);
    pods.start(second, [DEFAULT_ELECTION, "by weight"]);
    pods.run(6 * TIMEOUT);
    if (cause.includes("late")) pods.list([first, second]);
    if (cause.includes("stale")) pods.world.command(first, { kind: "stale", isStale: true });
    pods.run(10 * TIMEOUT);
    assertEquals([pods.winsOf(first), pods.winsOf(second)], [2, 0]);
  });
}

Deno.test("a member that is listed late gets its share of the shards", () => {
  const pods = new Pods({ sealed: true });
  const [late, early] = pods.all;
  pods.list([early]);
  for (const pod of [early, late]) pods.start(pod, ALL);
  pods.run(15 * TIMEOUT);
  assertEquals(pods.winsOf(late), 0);
  pods.list([early, late]);
  pods.run(5 * TIMEOUT);
  assertEquals(pods.leadsOf(late, SHARDS).length, 2);
});

Deno.test("a listed member that reaches no quorum is offered the lead ever more rarely", () => {
  const pods = ledByUnlisted({ sealed: true });
  const [copy, listed, ...voters] = pods.all.slice(0, 4);
  for (const pod of voters) pods.start(pod, [], { eligible: false });
  pods.run(3 * TIMEOUT);
  for (const pod of voters) {
    pods.world.network.cut(pod.index, listed.index);
    pods.world.network.cut(listed.index, pod.index);
  }
  // With the store, it would replace the voters that it cannot reach.
  pods.world.register.offline.add(listed.index);
  pods.list([listed]);
  pods.start(listed, []);
  pods.run(40 * TIMEOUT);
  assertEquals(pods.run(30 * TIMEOUT, ALL), 0);
  assertEquals(pods.leadsOf(copy, ALL), ALL);
});

Deno.test("a listed member goes first after both have waited for lost voters", () => {
  const pods = new Pods({ sealed: true });
  const [copy, listed, lost] = pods.all;
  pods.list([lost]);
  pods.start(lost);
  pods.run(3 * TIMEOUT);
  pods.world.crash(lost);
  pods.list([listed]);
  for (const pod of [copy, listed]) pods.start(pod);
  pods.run(2 * OUTAGE);
  assertEquals([pods.winsOf(copy), pods.winsOf(listed)], [0, 1]);
});

Deno.test("two members whose lists name only each other settle on a leader", () => {
  const pods = new Pods({ sealed: true });
  const [one, other] = pods.all;
  pods.list([other], [one]);
  pods.list([one], [other]);
  for (const pod of [one, other]) pods.start(pod, ALL);
  pods.run(15 * TIMEOUT);
  const wins = pods.winsOf(one) + pods.winsOf(other);
  const changes = pods.states.get(one).membership.rankChanges;
  assertEquals(pods.run(10 * TIMEOUT, ALL), 0);
  assertEquals(pods.winsOf(one) + pods.winsOf(other), wins);
  assertEquals(pods.states.get(one).membership.rankChanges, changes);
});
