/** `democracy members` changes nothing in a cluster, however it is asked and wherever it is killed. */

import { assert, assertEquals } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { loadRelease, whyNoHistory } from "../../package/releases/history.ts";
import { MODULES } from "../../protocol/virtual_cluster.ts";
import { skipIf } from "../../tools.ts";
import { comparable, isVisit, KINDS, SurveyedCluster } from "./surveyed_cluster.ts";

const SEALED = Object.entries(KINDS).filter(([, { secret, hasPeers }]) => secret !== undefined || !hasPeers);
const suspicious = (stage) =>
  stage.members.flatMap((member) => Object.keys(member.stats().droppedFrom))
    .filter((reason) => !/^(?:bad-cookie|unadmitted|departed|unverified|misdirected)$/u.test(reason));
const stateOf = async (stage) => ({
  ...stage.belief(),
  record: await stage.witness?.read("app"),
  writes: stage.witness?.writes,
  sizes: stage.members.map((member) => Object.keys(member.nodes()).length),
  dropped: suspicious(stage),
});

/** Lets the first `count` datagrams of a question pass. */
const killedAfter = (count) => (pass) => count-- > 0 && pass();

/** Spaces out the datagrams of a question, as on a busy machine, so that heartbeats fall into a visit. */
function slowly({ clock }, send = (pass) => pass()) {
  let due = 0;
  return (pass) => {
    due = Math.max(due, clock.now()) + 2;
    send(() => clock.after(due - clock.now(), pass));
  };
}

async function askOften(stage, times) {
  const before = await stateOf(stage);
  for (let time = 0; time < times; time++) {
    if (time % 2 === 1) await stage.ask({ wantsAll: true, wait: 200, send: slowly(stage, killedAfter(time)) });
    else assertEquals(comparable(await stage.ask({ wantsAll: true, send: slowly(stage) })), stage.belief());
    await stage.advance(500);
  }
  await stage.advance(15_000);
  assertEquals(await stateOf(stage), before);
  assertEquals(stage.seen.filter((each) => !isVisit(each)), []);
}

// With six members, a seventh would raise the number of voters. With ten, an eleventh would end the full mesh.
for (const [name, kind] of Object.entries(KINDS)) {
  for (const size of kind.hasWitness ? [2, 6, 10] : [3]) {
    Deno.test(`${size} members with ${name} change nothing for questions that overlap their heartbeats`, async () => {
      // With a given outage, the cluster does not settle in the middle of the test.
      await using stage = await SurveyedCluster.start(
        { ...kind, size, calmAfter: 20_000 },
        kind.hasWitness && { outage: 15_000 },
      );
      await askOften(stage, 40);
    });
  }
}

for (const [name, kind] of SEALED) {
  Deno.test(`with ${name}, no member hears of a visit to another, even if its leave is lost`, async () => {
    await using stage = await SurveyedCluster.start({ ...kind, size: 6, calmAfter: 25_000 });
    const host = stage.members.find((member) => !member.isLeader());
    // A knock, and then the ping and the ack of the visit.
    await stage.ask({ wantsAll: true, addresses: [host.source], wait: 200, send: killedAfter(3) });
    await stage.advance(500);
    const events = stage.seen.filter(({ about }) => about.startsWith("democracy-members-"));
    assertEquals(events.map(({ by, what }) => [by, what]), [[host.id, "added"], [host.id, "removed"]]);
    await stage.advance(5000);
    assertEquals(stage.seen.filter(({ by }) => by !== host.id), []);
  });
}

Deno.test("six members get no more voters because of visitors that are killed before their leave", async () => {
  await using stage = await SurveyedCluster.start({ ...KINDS["a witness"], size: 6, calmAfter: 20_000 }, {
    outage: 15_000,
  });
  const before = await stateOf(stage);
  for (const { source } of [...stage.members, ...stage.members]) {
    await stage.ask({ wantsAll: true, addresses: [source], wait: 200, send: killedAfter(3) });
    await stage.advance(300);
  }
  await stage.advance(5000);
  assertEquals(await stateOf(stage), before);
});

Deno.test("a cluster settles at the same time whether it is asked or not", async () => {
  const settlesAt = async (isAsked) => {
    await using stage = await SurveyedCluster.start({ ...KINDS["a witness"], size: 2 });
    const record = await stage.witness.read("app");
    while (await stage.witness.read("app") === record) {
      if (isAsked) await Promise.all([stage.ask({ wantsAll: true }), stage.ask({ wantsAll: true })]);
      await stage.advance(500);
      assert(stage.clock.now() < 200_000, "it never settles");
    }
    await stage.advance(5000);
    const { outage } = stage.leader.quorum().witness;
    return { outage, at: Math.round(stage.clock.now() / 5000), writes: stage.witness.writes };
  };
  const unasked = await settlesAt(false);
  assertEquals([await settlesAt(true), unasked.outage], [unasked, 120_000]);
});

for (const name of ["a witness", "fixed voters"]) {
  Deno.test(`with ${name}, a failover takes no longer while the members are asked`, async () => {
    const longest = async (isAsked) => {
      const gaps = [];
      for (let seed = 1; seed <= 8; seed++) {
        await using stage = await SurveyedCluster.start({ ...KINDS[name], seed });
        for (let time = 0; isAsked && time < 10; time++) await stage.ask({ wantsAll: true });
        await stage.advance(25 * seed);
        const [former, began] = [stage.leader, stage.clock.now()];
        stage.cutOff(former);
        const others = stage.members.filter((member) => member !== former);
        const ended = Promise.any(others.map((member) => new Promise((resolve) => member.once("elected", resolve))));
        void ended.then(() => gaps.push(stage.clock.now() - began));
        while (gaps.length < seed) await (isAsked ? stage.ask({ wantsAll: true, wait: 200 }) : stage.advance(200));
      }
      return Math.max(...gaps);
    };
    const [unasked, asked] = [await longest(false), await longest(true)];
    assert(asked <= unasked + 50, `${asked} ms against ${unasked} ms`);
  });
}

Deno.test("30 members and a long list of elections arrive whole, although datagrams are lost", async () => {
  await using stage = await SurveyedCluster.start({ ...KINDS["a witness"], size: 30 });
  for (let index = 0; index < 900; index++) stage.members[0].election(`${"a long name ".repeat(5)}${index}`);
  await stage.advance(5000);
  const belief = stage.belief();
  let count = 0;
  const lossy = (pass) => ++count % 13 === 0 || pass();
  const answer = await stage.ask({ wantsAll: true, send: lossy, receive: lossy });
  assertEquals([comparable(answer), answer.isComplete], [belief, true]);
});

Deno.test(skipIf(await whyNoHistory(), "members of the last release answer, and change nothing"), async () => {
  const code = await loadRelease(LAST_RELEASE.commit, ...MODULES);
  for (const kind of Object.values(KINDS)) {
    await using stage = await SurveyedCluster.start({ ...kind, code, size: 4, calmAfter: 20_000 });
    assertEquals((await stage.ask()).leader, stage.belief().leader);
    await askOften(stage, 10);
  }
});
