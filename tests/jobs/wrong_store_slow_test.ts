/** A new replica whose store is not that of its peers. */

import { assert, assertEquals, assertLess, assertMatch } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, EVERY_SECOND, refusal, said, SECOND, watched } from "./scene.ts";

const LISTED = { discovery: true, interval: 300 };
const WAITS = /"migration" waits, because a peer has a record/u;

/** What happens to a call before the store is up. */
const STARTS = {
  "answers at once": () => undefined,
  "is slow at first": (up) => up,
  "refuses at first": refusal,
};

/** The store as it behaves if it is up only after 5 s. */
function starting({ network }, store, early) {
  const up = network.sleep(5 * SECOND);
  const start = watched(up);
  const relay = (call) => async (...args) => {
    if (start.state === "pending") await early(up);
    return store[call](...args);
  };
  return { read: relay("read"), swap: relay("swap") };
}

for (const [how, early] of Object.entries(STARTS)) {
  for (const patient of [false, true]) {
    Deno.test(`a replica fails, and has run no job, if its empty store ${how}, patient ${patient}`, async () => {
      await using scene = await cluster(2, { ...LISTED, outage: 15 * SECOND });
      const member = scene.start({ witness: starting(scene, scene.network.witness(), early), patient });
      let [runs, failure] = [0, undefined];
      member.on("error", (error) => failure = error);
      watched(runOnce(member, "migration", () => runs++));
      schedule(member, "report", EVERY_SECOND, () => runs++, { onError() {} });
      const end = watched(scene.network.sleep(30 * SECOND));
      await scene.until(() => member.isReady() || end.state !== "pending");
      assertEquals([member.isReady(), runs], [false, 0]);
      assertMatch(failure.message, /writes to another store/u);
    });
  }

  Deno.test(`a replica runs a new job without that warning if the right store ${how}`, async () => {
    await using scene = await cluster(2, LISTED);
    const member = scene.start({ witness: starting(scene, scene.witness, early) });
    const call = watched(runOnce(member, "migration", () => {}, { store: scene.jobs }));
    await scene.until(() => member.isReady() && call.state === "resolved", 10 * SECOND);
    assertEquals(said(scene, WAITS), []);
  });
}

Deno.test("a replica that starts during an outage of the store is ready after 10 s", async () => {
  await using scene = await cluster(3, LISTED);
  scene.witness.set({ away: true });
  const [member, start] = [scene.start({ witness: { read: refusal, swap: refusal } }), scene.network.now];
  await scene.run(5 * SECOND);
  assertMatch(member.quorum().why, /peers may have a leader.*the witness fails/u);
  assertEquals(said(scene, /Nobody can/u), []);
  await scene.until(() => member.isReady());
  assertLess(Math.abs(scene.network.now - start - 10_500), 501);
});

Deno.test("a schedule fires without a leader once the peers with another record are gone", async () => {
  await using scene = await cluster(2, LISTED);
  const peers = scene.members();
  // They can prove nothing, so the replica does not fail.
  scene.witness.set({ away: true });
  const member = scene.start({ witness: scene.network.witness(), patient: true });
  let runs = 0;
  schedule(member, "report", EVERY_SECOND, () => runs++);
  await scene.run(5 * SECOND);
  await scene.kill(peers);
  await scene.until(() => runs > 0, 8 * SECOND);
  assert(!member.isLeader());
});

Deno.test("a replica with an empty store runs no job beside peers whose store has stopped, as in a move", async () => {
  await using scene = await cluster(2, { ...LISTED, outage: 15 * SECOND });
  scene.witness.set({ away: true });
  await scene.run(20 * SECOND);
  const member = scene.start({ witness: scene.network.witness() });
  const call = watched(runOnce(member, "migration", () => {}));
  await scene.run(30 * SECOND);
  assertEquals([member.isReady(), call.state, said(scene, WAITS).length], [false, "pending", 1]);
});
