/** A member without a leader names the true cause, and the allowances for a healthy start hide no fault. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const [SECRET, OTHER_SECRET] = ["k3Jx9QpLw2Zr7VbN5tYc8HdF4gSm6AeU", "Ue6AmS4gFd8HcY5tNb7VrZ2wLp9QxJ3k"];
const OUTAGE = 15 * TIMEOUT;
const DISTANT = { delay: 150 };

function warns(scene, pattern, timeouts) {
  return scene.until(() => scene.warnings.some((text) => pattern.test(text)), timeouts * TIMEOUT);
}

Deno.test("members that have waited for a late one do not take its new record for a deleted one", async () => {
  for (const seed of [1, 2, 3, 4]) {
    await using scene = fleet({ seed });
    scene.witness.set(DISTANT);
    scene.registry.set("10.0.0.3:7000", true);
    scene.add(2);
    await scene.run(5 * TIMEOUT + 130 * seed);
    assertEquals(scene.warnings.splice(0).map((text) => /listed members are silent/.test(text)), [true, true]);
    scene.add(1);
    await scene.until(() => {
      assert(scene.members().every((member) => member.quorum().witness.waitsFor !== "other-record"));
      return scene.members().every((member) => member.leader() !== null);
    });
    assertEquals(scene.warnings, []);
  }
});

for (const [wait, hasOwnStore] of [["notice", false], ["unreachable", false], ["unheard", true]]) {
  Deno.test(`a member with another secret says so while it waits for "${wait}"`, async () => {
    await using scene = await settled(3, { secret: SECRET, discovery: hasOwnStore, outage: OUTAGE });
    const stranger = scene.start({ secret: OTHER_SECRET, ...hasOwnStore && { witness: scene.network.witness() } });
    await scene.run(TIMEOUT);
    await scene.until(() => stranger.quorum().witness.waitsFor === wait, 20 * TIMEOUT);
    assertMatch(stranger.quorum().why, /10\.0\.0\.1:7000 \([^)]*different "secret"/);
    assertEquals(stranger.quorum().why.match(/UDP|SIGTERM/), null);
  });
}

Deno.test("a wrong secret does not explain the voter from which nothing arrives", async () => {
  await using scene = await settled(3, { secret: SECRET });
  const stranger = scene.start({ secret: OTHER_SECRET, witness: scene.network.witness() });
  scene.registry.set("10.0.0.9:7000", true);
  await scene.run(3 * TIMEOUT);
  assertMatch(stranger.quorum().why, /10\.0\.0\.9:7000.*let UDP pass.*different "secret"/);
});

for (
  const [name, options, timeouts] of [
    ["listed members", {}, 5],
    ["a plain witness", { discovery: false, outage: OUTAGE }, 12],
    ["a patient witness", { discovery: false, patient: true, outage: OUTAGE }, 28],
  ]
) {
  Deno.test(`blocked UDP is reported at a first start with ${name}`, async () => {
    await using scene = fleet(options);
    scene.witness.set(DISTANT);
    scene.network.partition(...scene.add(3).map((member) => [member]));
    await warns(scene, /UDP/, timeouts);
  });
}

Deno.test("a record that is lost just after the start is reported, also by a newcomer", async () => {
  await using scene = await settled(3, { outage: OUTAGE });
  scene.witness.set(DISTANT);
  scene.witness.clear();
  scene.add(1);
  await warns(scene, /witness does not hold|record was lost/, 3);
  await warns(scene, /record was deleted or replaced/, 10);
});

Deno.test("a quorum that is lost just after an admission is reported", async () => {
  await using scene = await settled(3, { discovery: false });
  scene.witness.set(DISTANT);
  const [voters, fresh] = [scene.members(), scene.start()];
  await scene.until(() => fresh.leader());
  await scene.kill(voters);
  await warns(scene, /no quorum|do not answer/, 6);
});

Deno.test("a member that the voters never admit says so", async () => {
  await using scene = fleet({ discovery: false });
  let passes = true;
  scene.start({ witness: scene.through(() => passes) });
  await scene.until(scene.leader);
  passes = false;
  scene.add(1);
  await warns(scene, /have not admitted it yet/, 12);
});
