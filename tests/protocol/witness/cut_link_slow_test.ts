/** The voters come to rest while two members cannot hear each other, and a third hears both. */

import { assertEquals } from "@std/assert";
import { Switchboard } from "../../../src/testing/switchboard.ts";
import { fleet, TIMEOUT } from "./fleet.ts";

/** Starts three members with an election each, and counts their writes and lost leads. */
async function start() {
  const scene = Object.assign(fleet(), { writes: 0, lost: 0, cut: [] });
  const witness = scene.through((call) => (scene.writes += Number(call === "swap"), true));
  const { bind } = Switchboard.prototype;
  Switchboard.prototype.bind = function (address, handlers) {
    const socket = bind.call(this, address, handlers);
    const isCut = (to) => scene.cut.includes(address) && scene.cut.includes(to);
    return { ...socket, send: (bytes, to) => void (isCut(to) || socket.send(bytes, to)) };
  };
  try {
    for (const name of ["a", "b", "c"]) scene.start({ witness }).election(name).on("resigned", () => scene.lost++);
    await scene.until(scene.leader);
    await scene.run(4 * TIMEOUT);
  } finally {
    Switchboard.prototype.bind = bind;
  }
  return scene;
}

async function assertRests(scene, members) {
  scene.cut = members.map(({ source }) => source);
  await scene.run(8 * TIMEOUT);
  scene.writes = scene.lost = 0;
  await scene.run(20 * TIMEOUT);
  assertEquals({ writes: scene.writes, lost: scene.lost }, { writes: 0, lost: 0 });
}

const UNSTEADY = {
  "fails": (member) => member.whileLeading(() => Promise.reject(new Error("no database"))).catch(() => {}),
  "resigns": (member) => {
    member.on("elected", () => void member.resign());
    if (member.isLeader()) void member.resign();
  },
};

for (const [how, spoil] of Object.entries(UNSTEADY)) {
  Deno.test(`a cut link changes no voter while each leader of the default election ${how}`, async () => {
    await using scene = await start();
    const [first, , last] = scene.members();
    scene.members().forEach(spoil);
    await assertRests(scene, [first, last]);
    assertEquals(await scene.sizes(), [3]);
  });
}

Deno.test("a steady leader drops a voter that it cannot hear, and that one does not write itself back", async () => {
  await using scene = await start();
  await scene.run(15 * TIMEOUT);
  scene.witness.set({ delay: 40 });
  await assertRests(scene, [scene.leader(), scene.followers()[0]]);
  assertEquals(await scene.sizes(), [2]);
});
