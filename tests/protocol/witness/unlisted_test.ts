/** Whole members that discovery has never listed, beside listed ones. */

import { assert, assertEquals } from "@std/assert";
import { fleet, Registry, TIMEOUT } from "./fleet.ts";

const [LISTED, UNLISTED] = ["10.0.1.102:7000", "10.0.1.101:7000"];

/** Starts the unlisted member first, so that it leads everything. `prepare` gets each member. */
async function unlistedThenListed(scene, own, prepare = () => {}) {
  const peers = new Registry();
  const unlisted = scene.start({ source: UNLISTED, peers, ...own });
  scene.registry.set(UNLISTED, false);
  prepare(unlisted);
  await scene.run(20 * TIMEOUT);
  const listed = scene.start({ source: LISTED, weight: 1 });
  prepare(listed);
  peers.set(LISTED, true);
  peers.tell({ unlisted: true });
  await scene.run(40 * TIMEOUT);
  return { listed, unlisted };
}

Deno.test("all shards reach the listed member, although the other loses its vote while it hands them over", async () => {
  await using scene = fleet({ adaptiveOutage: true, interval: 330 });
  const owners = new Map();
  const shards = Array.from({ length: 64 }, (_, index) => `shard ${index}`);
  const { listed } = await unlistedThenListed(scene, {}, (member) =>
    member.spread(shards, {
      start: ({ name }) => void owners.set(name, member),
      stop: () => scene.network.sleep(2000),
    }));
  assertEquals(shards.filter((shard) => owners.get(shard) !== listed), []);
});

Deno.test("with preempt, an unlisted member yields only to one that is at least as heavy", async () => {
  for (const [weight, stays] of [[100, true], [1, false]]) {
    await using scene = fleet({ secret: "sixteen bytes or more", preempt: true });
    const { listed, unlisted } = await unlistedThenListed(scene, { weight });
    assert((stays ? unlisted : listed).isLeader());
  }
});
