/** Members and their jobs on a pool whose server fails, in virtual time. */

import { assert, assertEquals, assertLessOrEqual, assertMatch } from "@std/assert";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { LockedError } from "../../src/witness/connection/link.ts";
import { collecting } from "../../support/harness/logged.ts";
import { quiet } from "../../support/harness/members.ts";
import { hang, refuse, Scene, shed } from "./pool_scene.ts";

/** What a fault does to a new connection and to a call, and the most connections that it may cost in a minute. */
const FAULTS = {
  "a server that is down": [refuse("ECONNREFUSED"), refuse("ECONNRESET"), 90],
  "a replica": [() => {}, refuse("READONLY"), 40],
  "silent logins": [hang, hang, 18],
  "silent calls": [() => {}, hang, 18],
};

/** Returns a scene in the time of a network, whose store keeps records. */
function sceneIn(network) {
  const clock = jobHostOf(network.cluster(1, { cluster: "clock" })[0]).clock;
  return new Scene(clock, network.witness());
}

for (const [name, [connect, serve, perMinute]] of Object.entries(FAULTS)) {
  Deno.test(`pool: a member and its job use the store within 12 s after ${name}`, async () => {
    for (const away of [60_000, 61_700, 63_400, 65_100, 66_800, 68_500, 600_000]) {
      const network = memoryNetwork();
      const scene = sceneIn(network);
      const [member] = network.cluster(1, { cluster: "shop", witness: scene.store, logger: quiet });
      schedule(member, "tick", "* * * * * *", () => {});
      await network.advance(5000);
      // A connection that has met the fault never recovers.
      const [broken, answered] = [new Set(scene.open), new Set()];
      scene.connect = (owner) => (broken.add(owner), connect());
      scene.serve = (key, owner) => broken.has(owner) ? serve() : answered.add(key);
      await network.advance(away);
      assertLessOrEqual(scene.opened, perMinute * away / 60_000);
      scene.connect = () => {};
      await network.advance(12_000);
      assert(answered.has("shop") && answered.has("shop/jobs/tick"), `after ${away} ms: ${[...answered]}`);
      assertLessOrEqual(scene.most, 4);
      await Promise.all([member.close(), network.advance(20_000)]);
    }
  });
}

Deno.test("pool: a wrapped store that keeps only jobs logs a refusal as an error, and closes with its member", async () => {
  const network = memoryNetwork();
  const [scene, errors] = [sceneIn(network), []];
  const logger = collecting(errors, ["error"]);
  const [member] = network.cluster(1, { cluster: "shop", logger });
  scene.connect = refuse("WRONGPASS");
  const store = { read: scene.store.read, swap: scene.store.swap };
  for (const name of ["one", "other"]) schedule(member, name, "* * * * * *", () => {}, { store });
  await network.advance(20_000);
  assertMatch(errors.join("\n"), /^.*correct the login.*WRONGPASS$/u);
  scene.connect = () => {};
  await network.advance(20_000);
  assert(scene.open.size > 0);
  await Promise.all([member.close(), network.advance(3000)]);
  assertEquals(scene.open.size, 0);
});

/** What a fault does to the calls of jobs. */
const JOB_FAULTS = {
  "refused calls": refuse("NOPERM"),
  "refused writes": (action) => action === "swap" && refuse("OOM")(),
  "a locked table": () => Promise.reject(new LockedError()),
};

for (const [name, fault] of Object.entries(JOB_FAULTS)) {
  Deno.test(`pool: under ${name}, 100 jobs make few calls, hold up no other, and are soon back`, async () => {
    const network = memoryNetwork();
    const [scene, ran] = [sceneIn(network), new Set()];
    const [member] = network.cluster(1, { cluster: "shop", witness: scene.store, logger: quiet });
    let [calls, ticks] = [0, 0];
    for (let n = 0; n < 100; n++) schedule(member, `bad${n}`, "*/5 * * * * *", () => ran.add(n));
    schedule(member, "tick", "* * * * * *", () => ticks++);
    await network.advance(5500);
    scene.serve = (key, _, action) => scene.wait(1).then(() => key.includes("bad") && (calls++, fault(action)));
    await network.advance(10_000);
    calls = ticks = 0;
    await network.advance(20_000);
    assertLessOrEqual(calls / 20, 8);
    assertEquals(ticks, 20);
    ran.clear();
    scene.serve = () => scene.wait(1);
    await network.advance(12_000);
    assertEquals(ran.size, 100);
    await Promise.all([member.close(), network.advance(20_000)]);
  });
}

for (const [name, fault] of [["the longest pause", () => shed(1e6)], ["a silent connection", hang]]) {
  Deno.test(`pool: a lone leader outlasts ${name}`, async () => {
    const network = memoryNetwork();
    const scene = sceneIn(network);
    const [member] = network.cluster(1, { cluster: "shop", witness: scene.store, logger: quiet });
    await network.advance(5000);
    let [calls, losses] = [0, 0];
    member.on("resigned", () => losses++);
    scene.serve = () => calls++ === 0 ? fault() : scene.wait(5);
    await network.advance(30_000);
    assertEquals([member.isLeader(), losses], [true, 0]);
    await Promise.all([member.close(), network.advance(20_000)]);
  });
}
