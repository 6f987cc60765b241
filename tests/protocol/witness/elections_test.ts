/** Named elections and shards keep their leads while the voters change under them. */

import { assert, assertEquals } from "@std/assert";
import { fleet, TIMEOUT } from "./fleet.ts";

const NAMES = Array.from({ length: 150 }, (_, index) => `job-${index}`);

/** Starts a member that stands in all elections, and notes why its leads end. */
function stand(scene, ends) {
  const member = scene.start();
  const elections = NAMES.map((name) => member.election(name));
  for (const election of elections) election.on("resigned", ({ reason }) => ends.push(reason));
  return { member, elections };
}

function leaders(all) {
  const counts = NAMES.map((_, index) => all.filter(({ elections }) => elections[index].isLeader()).length);
  assert(counts.every((count) => count <= 1), "two leaders");
  return counts.filter((count) => count === 1).length;
}

Deno.test("no lease of a named election lapses while the fleet grows, shrinks, and loses one of two", async () => {
  await using scene = fleet();
  const ends = [];
  const all = [stand(scene, ends)];
  const run = async () => {
    const end = scene.network.now + 4 * TIMEOUT;
    await scene.until(() => (leaders(all), scene.network.now >= end));
    // Rebalancing may be moving a lead at this instant.
    await scene.until(() => leaders(all) === NAMES.length, TIMEOUT / 2);
    assertEquals(ends.filter((reason) => reason === "lease-expired"), []);
  };
  await run();
  for (let more = 0; more < 3; more++) all.push(stand(scene, ends));
  await run();
  await scene.close(all.splice(0, 2).map(({ member }) => member));
  await run();
  assertEquals(await scene.sizes(), [2]);
  await scene.kill(all.splice(all.findIndex(({ member }) => !member.isLeader()), 1).map(({ member }) => member));
  await run();
  assertEquals(await scene.sizes(), [1]);
});
