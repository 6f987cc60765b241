/** A `runOnce` that never gets the time to finish, as under a startup probe that gives up too soon. */

import { assertEquals, assertMatch } from "@std/assert";
import { runOnce } from "../../src/jobs/mod.ts";
import { fleet } from "../protocol/witness/fleet.ts";
import { logged, said, SECOND } from "./scene.ts";

const CUT_OFF = /have cut it off/;
const ENDINGS = {
  "closes after its patience": (scene, member) => scene.close([member]),
  async "is killed while it closes"(scene, member) {
    void member.close();
    await scene.run(SECOND);
    await scene.kill([member]);
  },
};

/** Starts a member, and resolves to it once it runs the job. */
async function begin(scene, { throws = false } = {}) {
  const [member, runs] = [scene.start(), []];
  const work = logged(scene, runs, member, 600 * SECOND);
  const options = { patience: 3 * SECOND, retries: 1, backoff: 0 };
  runOnce(member, "migration", (context) => {
    if (throws && context.attempt === 1) throw new Error("no database yet");
    return work(context);
  }, options).catch(() => {});
  await scene.until(() => runs.length > 0);
  return member;
}

for (const [how, end] of Object.entries(ENDINGS)) {
  Deno.test(`a runOnce warns from the third time that its member ${how}, and a failure does not count`, async () => {
    await using scene = fleet();
    const counts = [];
    for (let start = 0; start < 5; start++) {
      const member = await begin(scene, { throws: true });
      counts.push(said(scene, CUT_OFF).length);
      await end(scene, member);
    }
    assertEquals(counts, [0, 0, 0, 1, 2]);
    assertMatch(said(scene, CUT_OFF)[0], /"migration" .* 3 times.* startup .* failureThreshold/);
  });
}

Deno.test("a kill without a close is a crash, whose warning names the probe too", async () => {
  await using scene = fleet();
  for (let start = 0; start < 3; start++) await scene.kill([await begin(scene)]);
  assertEquals([said(scene, /outlasts a startup probe/).length, said(scene, CUT_OFF)], [1, []]);
});

Deno.test("a hand-over by a member that stays is no shutdown", async () => {
  await using scene = fleet();
  for (let start = 0; start < 4; start++) {
    void (await begin(scene)).update({ eligible: false });
    await scene.run(5 * SECOND);
    await scene.close(scene.members());
  }
  assertEquals(said(scene, CUT_OFF), []);
});
