/** What the default election promises, each named election and shard promises too. */

import { assert, assertEquals, assertGreater, assertLess, assertLessOrEqual } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { aborted, KINDS, serve, TIMEOUT, working } from "./kinds.ts";

const namesOf = (count) => Array.from({ length: count }, (_, index) => `shard-${index}`);
const owned = (spreads) => spreads.map((spread) => spread.owned().length);
const total = (spreads) => owned(spreads).reduce((sum, count) => sum + count);

Deno.test("no backoff outlives heavy loss", async () => {
  for (let seed = 1; seed <= 8; seed++) {
    await using network = memoryNetwork({ seed });
    const members = network.cluster(3, (index) => ({ eligible: index < 1 + seed % 3 }));
    const spreads = members.map((member) => member.spread(namesOf(12), { start() {} }));
    network.set({ loss: 0.75 });
    await network.advance(40 * TIMEOUT);
    network.set({ loss: 0 });
    await network.until(() => total(spreads) === 12 && members.some((each) => each.isLeader()), {
      within: 6 * TIMEOUT,
    });
  }
});

Deno.test("shards return after a cut that removes nobody", async () => {
  for (let ms = 840; ms <= 1100; ms += 20) {
    await using network = memoryNetwork({ seed: ms, delay: [1, 5] });
    const members = network.cluster(3);
    const spreads = members.map((member) => member.spread(namesOf(20), { start() {} }));
    await network.advance(4 * TIMEOUT + ms / 3);
    const before = owned(spreads).sort();
    network.partition([members[0]]);
    await network.advance(ms);
    network.heal();
    await network.advance(6 * TIMEOUT);
    assertEquals(owned(spreads).sort(), before, `after a cut of ${ms} ms`);
  }
});

Deno.test("elections that come and go do not postpone rebalancing", async () => {
  await using network = memoryNetwork();
  const members = network.cluster(3);
  const spreads = members.slice(1).map((member) => member.spread(namesOf(20), { start() {} }));
  await network.advance(4 * TIMEOUT);
  const late = members[0].spread(namesOf(20), { start() {} });
  for (let round = 0; round < 20; round++) {
    const passing = members[0].election(`passing-${round}`);
    await network.advance(TIMEOUT / 4);
    await passing.withdraw();
  }
  assertGreater(late.owned().length, 0);
  assertEquals(total([late, ...spreads]), 20);
});

Deno.test("members that stand aside in the default election take over shards, and get them back", async () => {
  await using network = memoryNetwork();
  const members = network.cluster(3);
  const spreads = members.map((member) => member.spread(namesOf(12), { start() {} }));
  for (const member of members) {
    void member.whileLeading(() => Promise.reject(new Error("down")), { backoff: { first: 600_000 } });
  }
  await network.advance(5 * TIMEOUT);
  const before = owned(spreads);
  await members[0].update({ eligible: false });
  await network.until(() => total(spreads) === 12, { within: 20 });
  await members[0].update({ eligible: true });
  await network.advance(3 * TIMEOUT);
  assertEquals([owned(spreads), members[0].leader()], [before, null]);
});

for (const kind of ["default", "named"]) {
  for (const call of ["whileLeading", "lead"]) {
    Deno.test(`a member whose ${call} was cancelled leads a ${kind} election only as the last resort`, async () => {
      await using network = memoryNetwork();
      const members = network.cluster(3, { preempt: true });
      const elections = members.map((member) =>
        kind === "default" ? member : member.election("job", { rank: "weight" })
      );
      const work = ({ signal }) => aborted(signal).then(() => signal.throwIfAborted());
      const start = (election) => {
        const stop = new AbortController();
        election[call](work, { signal: stop.signal }).catch(() => {});
        return () => stop.abort();
      };
      const leaderAfter = (timeouts) =>
        network.advance(timeouts * TIMEOUT).then(() => elections.findIndex((election) => election.isLeader()));
      const stops = elections.map(start);
      assertEquals(await leaderAfter(3), 0);
      stops[0]();
      assertEquals(await leaderAfter(20), 1);
      stops.slice(1).forEach((stop) => stop());
      // A lead() that is cancelled while it waits leaves its member a candidate.
      if (call === "lead") return assertEquals(await leaderAfter(1), 2);
      assert(await leaderAfter(6) >= 0, "with no work anywhere, events and isLeader() still get a leader");
      start(elections[2]);
      assertEquals(await leaderAfter(3), 2);
    });
  }

  for (const fenced of [false, true]) {
    Deno.test(`the member that resign names keeps a ${kind} election, fenced: ${fenced}`, async () => {
      for (const step of [1, 2]) {
        // Each token is ahead of its term, so that the successor has to stand twice.
        const fencing = fenced ? { mint: ({ term }) => Promise.resolve(term + 5) } : undefined;
        await using scene = await working(kind, { options: { fencing } });
        const to = (scene.first.index + step) % 3;
        await scene.job.election.resign({ to: `member-${to}` });
        await scene.network.advance(15 * TIMEOUT);
        assertEquals(scene.runs.slice(scene.runs.indexOf(scene.first) + 1).map(({ index }) => index), [to]);
      }
    });
  }
}

for (const kind of KINDS) {
  Deno.test(`the member's settle applies to a ${kind} election`, async () => {
    for (const fencing of [undefined, { mint: ({ term }) => Promise.resolve(term + 5) }]) {
      await using network = memoryNetwork();
      let began;
      const job = serve(kind, network.cluster(1, { settle: 700, fencing })[0], () => void (began = network.now));
      await network.until(job.leads);
      const elected = network.now;
      assertEquals(await network.until(() => began), elected + 700);
    }
  });
}

Deno.test("the tokens of thousands of shards stay with the clock, so that a restart lowers none", async () => {
  await using network = memoryNetwork();
  const tokens = [];
  const members = network.cluster(3);
  const spreads = members.map((member) =>
    member.spread(namesOf(1500), { start: ({ token }) => tokens.push(token - Date.UTC(2100, 0) - network.now) })
  );
  await network.until(() => total(spreads) === 1500);
  await members[0].update({ eligible: false });
  await network.until(() => total(spreads) === 1500);
  assertLessOrEqual(Math.max(...tokens), 5, "ms by which a token is ahead of the clock");
});

Deno.test("the lease is shorter than a promise by the drift, which an option narrows", async () => {
  for (const [drift, most] of [[undefined, TIMEOUT * 11 / 13], [0.01, 990]]) {
    await using network = memoryNetwork();
    const [member] = network.cluster(3, { drift });
    let longest = 0;
    await network.until(() => (longest = Math.max(longest, member.remaining()), network.now > 3 * TIMEOUT));
    assertLessOrEqual(longest, most);
    assertLess(most - longest, 10);
  }
});
