/** What jobs say while the members take a former lock over. */

import { assertEquals, assertMatch } from "@std/assert";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { moving } from "../protocol/witness/old_pods.ts";
import { EVERY_MINUTE, EVERY_SECOND, said, SECOND, watched } from "./scene.ts";

const MINUTE = 60 * SECOND;
const until = (scene, time) => scene.run(time - scene.network.now);
/** Returns the job and the first firing's time of day for each warning of a gap. */
const gaps = (scene) =>
  said(scene, /still taking over/).map((text) => /"(\w+)".*?T([\d:]+)/.exec(text).slice(1).join(" ")).sort();

for (const kind of ["lease", "endpoints"]) {
  Deno.test(`one member warns once of the firings between the last renewal of ${kind}/old and its takeover`, async () => {
    await using scene = moving(kind);
    const ran = [];
    const patterns = { before: "45 0 0 * * *", within: "0 1 0 * * *", after: "30 1 0 * * *", often: EVERY_SECOND };
    const declare = (member) => {
      for (const [name, pattern] of Object.entries(patterns)) {
        schedule(member, name, pattern, () => name === "often" || ran.push(name), { catchUp: "all" });
      }
    };
    const old = scene.old();
    [scene.join(), scene.join()].forEach(declare);
    await until(scene, 50_200);
    old.kill();
    await until(scene, 95 * SECOND);
    assertMatch(said(scene, /"within"/)[0], /its firing of 2100-01-01T00:01:00.*democracy jobs trigger "within"$/);
    await scene.close(scene.members());
    declare(scene.join());
    await scene.run(20 * SECOND);
    assertEquals([gaps(scene), ran], [["often 00:00:51", "within 00:01:00"], ["after"]]);
  });
}

Deno.test("a member that never saw the old pod warns of the gap, but not for a job that comes much later", async () => {
  await using scene = moving();
  const old = scene.old();
  scene.join();
  await until(scene, 50 * SECOND);
  old.kill();
  await until(scene, 90 * SECOND);
  const member = scene.join();
  schedule(member, "bill", EVERY_MINUTE, () => {});
  await until(scene, 12 * MINUTE);
  schedule(member, "added", EVERY_MINUTE, () => {});
  await scene.run(10 * SECOND);
  assertEquals(gaps(scene), ["bill 00:01:00"]);
});

Deno.test("after a rollback, a second takeover reports its own gap, and not the first again", async () => {
  await using scene = moving();
  for (const minute of [1, 4]) {
    const old = scene.old();
    await scene.until(old.leads);
    const member = scene.join();
    await until(scene, minute * MINUTE - 10 * SECOND);
    old.kill();
    await scene.until(scene.leader);
    await scene.run(10 * SECOND);
    schedule(member, "bill", EVERY_MINUTE, () => {});
    await scene.run(10 * SECOND);
    await scene.close([member]);
  }
  assertEquals(gaps(scene), ["bill 00:01:00", "bill 00:04:00"]);
});

Deno.test("a schedule that was paused for a rollback has no gap", async () => {
  await using scene = moving();
  const declare = (member) => ["bill", "paused"].forEach((name) => schedule(member, name, EVERY_MINUTE, () => {}));
  declare(scene.join());
  await scene.run(10 * SECOND);
  await Promise.all([jobAdmin(scene.leader()).pause("paused"), scene.run(SECOND)]);
  await scene.close(scene.members());
  const old = scene.old();
  await until(scene, 50 * SECOND);
  old.kill();
  declare(scene.join());
  await until(scene, 90 * SECOND);
  assertEquals(gaps(scene), ["bill 00:01:00"]);
});

Deno.test("a runOnce says once that it waits for the former lock, and nothing once the members hold that", async () => {
  await using scene = moving();
  const [old, member] = [scene.old(), scene.join()];
  const call = watched(runOnce(member, "migration", () => {}));
  await scene.run(5 * SECOND);
  assertMatch(said(scene, /The job/)[0], /"migration" waits for the former lock.*can block the rollout/);
  await scene.run(70 * SECOND);
  old.release();
  await scene.until(() => call.state === "resolved");
  const next = watched(runOnce(member, "next", () => {}));
  await scene.until(() => next.state === "resolved");
  assertEquals(said(scene, /The job/).length, 1);
});
