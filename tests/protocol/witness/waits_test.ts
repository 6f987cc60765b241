/** Clusters that must go without a leader, and what they say about it. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const SHORT = { outage: 6 * TIMEOUT };

for (const start of ["empty", "patient", "silent at first", "used before"]) {
  Deno.test(`an unchecked newcomer whose witness is another one, ${start}, does not lead beside the running members`, async () => {
    await using scene = fleet(SHORT);
    const other = scene.network.witness();
    if (start === "used before") {
      const former = scene.start({ witness: other });
      await scene.until(scene.leader);
      await scene.close([former]);
    }
    const old = scene.start({ witness: scene.withoutNonces() });
    await scene.until(scene.leader);
    other.set({ away: start === "silent at first" });
    const fresh = scene.start({ witness: other, weight: -1, patient: start === "patient" || undefined });
    await scene.run(2 * TIMEOUT);
    other.set({ away: false });
    await scene.run(15 * TIMEOUT);
    assert(old.isLeader());
    if (start !== "silent at first") {
      assertEquals([fresh.isReady(), fresh.quorum().witness.waitsFor], [false, "other-record"]);
      assert(scene.warnings.some((text) => /give this member the store or Lease of its peers/.test(text)));
    }
    await scene.close([old]);
    await scene.until(() => fresh.isLeader(), 15 * TIMEOUT);
  });
}

Deno.test("voters that need a write to go on say so, and go on soon after the witness is back", async () => {
  await using scene = await settled(1);
  const [first] = scene.members();
  const [second] = scene.add(2);
  await scene.until(() => second.quorum().reachable === 3);
  scene.witness.set({ away: true });
  await scene.run(TIMEOUT / 2);
  await scene.kill([first]);
  await scene.run(20 * TIMEOUT);
  assertMatch(second.quorum().why, /the voters must change first.*unreachable/);
  assertEquals(second.quorum().witness.waitsUntil, null);
  scene.warnings.length = 0;
  scene.witness.set({ away: false });
  await scene.until(scene.leader, 6 * TIMEOUT);
  assertEquals(scene.warnings, []);
});

Deno.test("each outage of the witness gets a warning", async () => {
  await using scene = await settled(1);
  for (const away of [true, false, true, false]) {
    scene.witness.set({ away });
    await scene.run(7 * TIMEOUT);
  }
  assertEquals(scene.warnings.map((text) => text.split(":")[0]), Array(2).fill("Cannot use the witness"));
});

Deno.test("a member that heard of the record before it read it replaces a leader that dies soon after", async () => {
  await using scene = fleet({ patient: false });
  const leader = scene.start({ weight: 2 });
  await scene.run(TIMEOUT / 2);
  const follower = scene.start({ weight: 1 });
  await scene.until(() => leader.isLeader() && follower.leader());
  await scene.kill([leader]);
  await scene.until(scene.leader, 1.5 * TIMEOUT);
});

Deno.test("a witness that can lose its record makes a member patient, which names the option that skips the wait", async () => {
  for (const patient of [undefined, false]) {
    await using scene = fleet({ discovery: false, patient });
    scene.start({ witness: { ...scene.through(() => true), patient: true } });
    await scene.until(scene.leader);
    assertEquals(scene.vacancy() > 120_000, patient === undefined);
    assertEquals(scene.warnings.some((text) => text.includes('"patient": false skips')), patient === undefined);
  }
});

Deno.test("patient: false skips the wait that a patient first start has begun, but not that for a lost record", async () => {
  await using fresh = fleet({ discovery: false });
  const first = fresh.start({ patient: true });
  await fresh.run(3 * TIMEOUT);
  await fresh.close([first]);
  fresh.start({ patient: false });
  await fresh.until(fresh.leader, 2 * TIMEOUT);

  await using used = await settled(1, { discovery: false, patient: false, ...SHORT });
  used.witness.clear();
  await used.run(2 * TIMEOUT);
  const newcomer = used.start();
  await used.run(2 * TIMEOUT);
  assertEquals(newcomer.quorum().witness.waitsFor, "blank");
});

Deno.test("a member that waits for silent voters names them, the end of the wait and the remedy", async () => {
  await using scene = await settled(2, SHORT);
  const old = scene.members();
  await scene.kill(old);
  const fresh = scene.start();
  await scene.run(3 * TIMEOUT);
  const named = old.map(({ source }) => source).join(", ");
  assertMatch(
    fresh.quorum().why,
    new RegExp(`voters at ${named} do not answer.*waits for 4 s more.*let SIGTERM reach`),
  );
});

Deno.test("a member that restarts beside its peers is not blamed for a secret that nobody has set", async () => {
  await using scene = await settled(3, { discovery: false });
  const [old] = scene.followers();
  scene.witness.set({ delay: 400 });
  await scene.kill([old]);
  scene.start({ source: old.source });
  await scene.run(10 * TIMEOUT);
  assertEquals(scene.warnings.filter((text) => /secret|bad-seal/.test(text)), []);
  assertEquals(scene.leader().quorum().reachable, 3);
});

Deno.test("a member that takes its key from the record says so if another has a different one", async () => {
  await using scene = await settled(2, { discovery: false });
  const [old] = scene.followers();
  await scene.kill([old]);
  scene.start({ source: old.source, witness: scene.network.witness(), eligible: false });
  await scene.run(3 * TIMEOUT);
  const said = scene.warnings.filter((text) => /bad-seal|ignores this member/.test(text));
  assertEquals(said.map((text) => /key that this member took from the witness's record/.test(text)), [true, true]);
});

Deno.test("members that all restart at their addresses blame neither each other nor the witness", async () => {
  await using scene = await settled(3, { discovery: false, ...SHORT });
  const old = scene.members();
  await scene.kill(old);
  scene.warnings.length = 0;
  for (const { source } of old) scene.start({ source });
  await scene.until(scene.leader);
  await scene.run(3 * TIMEOUT);
  assertEquals(scene.warnings.map((text) => /before this start did not close/.test(text)), [true, true, true]);
});

Deno.test("a member warns once that its record was replaced, although a leader follows at once", async () => {
  await using scene = await settled(1, { discovery: false });
  const record = await scene.record();
  await scene.store(JSON.stringify({ ...record, lineage: "00000000000000b1" }));
  await scene.run(10 * TIMEOUT);
  assert(scene.leader());
  assertEquals(scene.warnings.map((text) => /deleted or replaced.*dropped table/.test(text)), [true]);
});

Deno.test("a first start names the silent member that it waits for, the wait and the remedy", async () => {
  await using scene = fleet();
  scene.registry.set("10.0.9.1:7000", true);
  scene.registry.tell({ names: { "10.0.9.1:7000": "app-x", "10.0.9.2:7000": () => {} } });
  const member = scene.start();
  await scene.run(5000);
  assertEquals([member.isLeader(), scene.warnings.length], [false, 1]);
  assertMatch(
    scene.warnings[0],
    /app-x at 10.0.9.1:7000\. This member waits for .* more.*Start or remove.*PATIENT=false/,
  );
});
