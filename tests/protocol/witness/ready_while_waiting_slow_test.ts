/** A member that only waits out an outage is ready, so that its application serves. One with a wrong setting is not. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { CLUSTER, fleet, settled, TIMEOUT } from "./fleet.ts";

const SOON = 5 * TIMEOUT;
const SILENT_POD = "10.0.9.1:7000";

async function afterLoss(options) {
  const scene = await settled(2, options);
  await scene.kill(scene.members());
  return scene;
}

function besideSilentPod() {
  const scene = fleet();
  scene.registry.set(SILENT_POD, true);
  return scene;
}

const WAITS = [
  ["notice", "after all voters were lost", () => afterLoss()],
  ["notice", "after all voters were lost, without discovery", () => afterLoss({ discovery: false })],
  ["unheard", "beside a listed pod that runs no member", besideSilentPod],
  ["blank", "at a patient first start", () => fleet({ patient: true })],
];

for (const [wait, when, prepare] of WAITS) {
  Deno.test(`new members are ready within seconds ${when}, and lead no sooner for it`, async () => {
    await using scene = await prepare();
    const members = scene.add(2);
    await scene.until(() => members.every((member) => member.isReady()), SOON);
    await scene.run(100_000);
    const seen = members.map((member) => [member.isReady(), member.isLeader(), member.quorum().witness.waitsFor]);
    assertEquals(seen, Array(2).fill([true, false, wait]));
    await scene.until(() => (assert(members.every((member) => member.isReady())), scene.leader()), 30_000);
  });
}

Deno.test("so is a member that starts beside others that wait", async () => {
  await using scene = await afterLoss();
  scene.witness.set({ delay: 50 });
  for (let count = 0; count < 3; count++) {
    const member = scene.start();
    await scene.until(() => member.isReady(), SOON);
  }
});

Deno.test("a member that cannot read the witness, or cannot write its notice, is not ready", async () => {
  await using scene = await afterLoss();
  const members = [() => false, (call) => call === "read"].map((passes) =>
    scene.start({ witness: scene.through(passes) })
  );
  await scene.run(30_000);
  assertEquals(members.map((member) => member.isReady()), [false, false]);
});

Deno.test("nor is one whose witness begins to refuse it after the first read", async () => {
  await using scene = besideSilentPod();
  let reads = 0;
  const read = (...args) => ++reads === 1 ? scene.witness.read(...args) : Promise.reject(new Error("forbidden"));
  const member = scene.start({ witness: { ...scene.through(() => true), read } });
  await scene.run(30_000);
  assertEquals(member.isReady(), false);
});

Deno.test("a member on a copy of the store is not ready while it waits", async () => {
  await using scene = await settled(2, { discovery: false });
  const copy = scene.network.witness();
  await copy.swap(CLUSTER, undefined, await scene.text());
  const member = scene.start({ witness: copy });
  await scene.run(30_000);
  assertMatch(member.quorum().why, /looks like a copy/);
  assertEquals(member.isReady(), false);
});

Deno.test("a member with another secret and an empty witness is not ready while it waits", async () => {
  await using scene = await settled(1, { secret: "sixteen bytes or more" });
  const member = scene.start({ witness: scene.network.witness(), secret: "sixteen other bytes" });
  await scene.run(30_000);
  assertEquals([member.quorum().witness.waitsFor, member.isReady()], ["unheard", false]);
});

Deno.test("after an uninstall, the warning names a cure that ends the wait", async () => {
  await using scene = await afterLoss();
  scene.warnings.length = 0;
  scene.start();
  await scene.run(SOON);
  assertMatch(scene.warnings.at(-1), /If no old member runs.*stop the new ones, delete .*its Lease.*start them again/);
  await scene.close(scene.members());
  scene.start({ witness: scene.network.witness() });
  await scene.until(scene.leader, 2 * TIMEOUT);
});

Deno.test("no warning suggests deleting the record while a silent voter is listed", async () => {
  await using scene = await settled(3);
  await scene.kill(scene.members().slice(1), { staysListed: true });
  await scene.run(SOON);
  assertMatch(scene.warnings.at(-1), /do not answer, have not closed, and may still lead/);
  assertEquals(scene.warnings.filter((text) => /delete/.test(text)), []);
});

Deno.test("nor while unlisted voters show that they run with another secret", async () => {
  await using scene = await settled(2);
  scene.start({ peers: ["10.0.0.3:7000"], secret: "sixteen bytes or more" });
  await scene.run(30_000);
  assert(scene.warnings.some((text) => /may still lead/.test(text)));
  assertEquals(scene.warnings.filter((text) => /delete/.test(text)), []);
});
