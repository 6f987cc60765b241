/** What a cluster with a witness must reach at the default timing. */

import { assert, assertEquals, assertGreater, assertLess, assertLessOrEqual, assertMatch } from "@std/assert";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const OUTAGE = 120_000;

for (const discovery of [true, false]) {
  const how = discovery ? "with discovery" : "with the record alone";

  Deno.test(`${how}, the voters follow a fleet of 1, 12, 2, 5 and 1`, async () => {
    await using scene = await settled(1, { discovery });
    for (const [size, voters] of [[12, 5], [2, 2], [5, 3], [1, 1]]) {
      const surplus = scene.members().slice(0, Math.max(0, scene.members().length - size));
      const ends = surplus.includes(scene.leader());
      scene.add(Math.max(0, size - scene.members().length));
      await scene.close(surplus);
      await scene.run(6 * TIMEOUT);
      assertEquals(await scene.sizes(), [voters]);
      assertLessOrEqual(scene.vacancy(), ends ? TIMEOUT / 2 : 0, `at ${size}`);
      assertEquals(scene.members().filter((member) => member.nodes()[member.id].voter).length, voters);
    }
    assertEquals(scene.warnings, []);
  });

  for (const size of [1, 2, 3]) {
    Deno.test(`${how}, a rolling update of ${size} interrupts only a leader that ends`, async () => {
      await using scene = await settled(size, { discovery });
      for (const old of scene.members()) {
        const fresh = scene.start();
        await scene.until(() => fresh.isReady());
        const ends = old.isLeader();
        await scene.close([old]);
        assertLessOrEqual(scene.vacancy(), ends ? TIMEOUT / 2 : 0);
      }
      await scene.run(5 * TIMEOUT);
      assertEquals([scene.vacancy(), await scene.sizes(), scene.warnings], [0, [size], []]);
    });

    Deno.test(`${how}, ${size} that close are replaced within three timeouts`, async () => {
      await using scene = await settled(size, { discovery });
      await scene.close(scene.members());
      await scene.run(5 * TIMEOUT);
      scene.add(size);
      await scene.until(scene.leader, 3 * TIMEOUT);
      assertEquals(scene.warnings, []);
    });
  }
}

Deno.test("two that are cut off from each other keep one leader, and vote together again later", async () => {
  await using scene = await settled(2);
  scene.network.partition([scene.leader()]);
  await scene.run(40 * TIMEOUT);
  scene.network.heal();
  await scene.run(5 * TIMEOUT);
  assertEquals([scene.vacancy(), await scene.sizes()], [0, [2]]);
});

for (const size of [1, 2, 3]) {
  Deno.test(`${size} that are killed and restart in their places lead within four timeouts`, async () => {
    await using scene = fleet();
    const startAll = () =>
      Array.from(
        { length: size },
        (_, pod) => scene.start({ source: `10.0.1.${pod}:7000`, witness: scene.through(() => true, `pod-${pod}`) }),
      );
    const first = startAll();
    await scene.run(6 * TIMEOUT);
    await scene.kill(first, { staysListed: true });
    startAll();
    await scene.until(scene.leader, 4 * TIMEOUT);
  });
}

Deno.test("a new process at a voter's address proves nothing without a place", async () => {
  await using scene = await settled(1);
  const [old] = scene.members();
  await scene.kill([old], { staysListed: true });
  const fresh = scene.network.restart(old);
  await scene.run(5 * TIMEOUT);
  assertMatch(
    fresh.quorum().why,
    /what ran at 10.0.0.1:7000 before this start did not close.*waits for 11 s more, until \d{4}-/,
  );
  assertEquals(fresh.quorum().voters.map(({ state, self }) => [state, self]), [["silent", false]]);
  await scene.run(10 * TIMEOUT);
  assert(!fresh.isLeader());
  await scene.until(() => fresh.isLeader(), 5 * TIMEOUT);
});

Deno.test("two of three that are cut off from the third and the witness cost one outage", async () => {
  await using scene = fleet();
  let isCut = false;
  const far = [2, 3].map((weight) => scene.start({ weight, witness: scene.through(() => !isCut) }));
  const near = scene.start({ weight: 1 });
  await scene.run(6 * TIMEOUT);
  isCut = true;
  scene.network.partition(far);
  const cutAt = scene.network.now;
  await scene.until(() => near.isLeader());
  assertGreater(scene.network.now - cutAt, OUTAGE);
  assertLess(scene.network.now - cutAt, OUTAGE + 3 * TIMEOUT);
});

Deno.test("three outlive the witness by a minute, and replace a leader meanwhile", async () => {
  await using scene = await settled(3);
  await scene.run(14 * TIMEOUT);
  scene.witness.set({ away: true });
  await scene.run(30 * TIMEOUT);
  assertEquals(scene.vacancy(), 0);
  const { isAway, error, lastContact, lastsUntil } = scene.leader().quorum().witness;
  assertEquals([isAway, error, lastsUntil - lastContact > 100_000], [
    true,
    "The test has made the witness unreachable",
    true,
  ]);
  assertEquals(scene.warnings.filter((text) => /^Cannot use the witness: .* can go on for \d+ s/.test(text)).length, 3);
  await scene.kill([scene.leader()]);
  await scene.run(30 * TIMEOUT);
  scene.witness.set({ away: false });
  await scene.run(60 * TIMEOUT);
  assertLessOrEqual(scene.vacancy(), TIMEOUT);
  assertEquals([scene.leader().quorum().witness.isAway, scene.leader().quorum().witness.error], [false, null]);
});

Deno.test("a lone member outlives the witness by ten seconds, and leads again when it is back", async () => {
  await using scene = await settled(1);
  const [member] = scene.members();
  scene.witness.set({ away: true });
  await scene.run(10 * TIMEOUT);
  assertEquals(scene.vacancy(), 0);
  await scene.run(30 * TIMEOUT);
  assertMatch(member.quorum().why, /has not confirmed the voters.*unreachable/);
  scene.witness.set({ away: false });
  await scene.until(scene.leader, 3 * TIMEOUT);
});

Deno.test("a record that is deleted while a member starts is replaced after one outage", async () => {
  await using scene = await settled(3);
  const { lineage } = await scene.record();
  scene.witness.clear();
  scene.start();
  await scene.run(OUTAGE + 30 * TIMEOUT);
  assertLess(scene.vacancy(), OUTAGE / 3);
  const record = await scene.record();
  assert(record.lineage !== lineage && scene.leader());
  assertEquals(new Set(scene.members().map((member) => member.leader().id)).size, 1);
});

Deno.test("three steady members never write, and read six times in an outage", async () => {
  await using scene = await settled(3, { loss: 0.01 });
  const { reads, writes } = scene.witness;
  await scene.run(OUTAGE);
  assertEquals([scene.witness.writes - writes, scene.vacancy()], [0, 0]);
  assertLessOrEqual(scene.witness.reads - reads, 15_000 / 86_400_000 * OUTAGE);
});

Deno.test("a founder that dies at once is replaced without the witness", async () => {
  await using scene = fleet();
  const [founder] = [3, 2, 1].map((weight) => scene.start({ weight }));
  await scene.until(() => founder.isLeader());
  await scene.run(TIMEOUT / 2);
  scene.witness.set({ away: true });
  await scene.kill([founder]);
  await scene.until(scene.leader, 1.5 * TIMEOUT);
});

Deno.test("members of a large cluster that stay hear of a hand-over to a successor that closes too", async () => {
  await using scene = await settled(1, { weight: 0 });
  const going = Array.from({ length: 9 }, (_, index) => scene.start({ weight: 10 + index }));
  await scene.run(TIMEOUT / 2);
  scene.add(2);
  await scene.run(6 * TIMEOUT);
  await scene.close([...going.reverse(), scene.leader()]);
  assertLessOrEqual(scene.vacancy(), TIMEOUT / 2);
});
