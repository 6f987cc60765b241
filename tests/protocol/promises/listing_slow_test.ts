/** A member that its discovery no longer lists hands over and stays out. */

import { assert, assertEquals, assertGreaterOrEqual, assertMatch } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, serve, TIMEOUT } from "./kinds.ts";

const SHAPES = {
  "with every member": (list) => ({ peers: list }),
  "with voters": (list) => ({ peers: list, voters: list }),
  "without the receiver": (list, source) => ({ peers: list.filter((address) => address !== source) }),
};

/** Members that all get each list at once. The first is the heaviest. */
function listed(network, size, shape, options = {}) {
  const all = Array.from({ length: size }, (_, index) => `10.0.0.${index + 1}:7000`);
  let [list, changed] = [all, Promise.withResolvers()];
  const peers = {
    async *watch({ source, signal }) {
      while (!signal.aborted) {
        const { promise } = changed;
        yield { ...shape(list, source), clusterSize: list.length };
        await promise;
      }
    },
  };
  const members = all.map((source, index) =>
    network.join({ source, peers, clusterSize: size, id: `m${index}`, weight: -index, ...options })
  );
  const keep = (from) => {
    list = all.slice(from);
    const { resolve } = changed;
    changed = Promise.withResolvers();
    resolve();
  };
  return { members, keep };
}

for (const [name, shape] of Object.entries(SHAPES)) {
  Deno.test(`removed members that keep running never lead, with lists ${name}`, async () => {
    await using network = memoryNetwork();
    const { members, keep } = listed(network, 6, shape);
    const spreads = members.map((member) => member.spread(["a", "b", "c", "d", "e", "f", "g", "h"], { start() {} }));
    const leading = () => members.filter((member, index) => member.isLeader() || spreads[index].owned().length > 0);
    for (const from of [0, 1, 2]) {
      keep(from);
      await network.advance(6 * TIMEOUT);
      assert(members[from].isLeader(), `m${from} leads`);
      assertEquals(spreads.slice(from).flatMap((spread) => spread.owned()).length, 8);
    }
    network.partition(members.filter((_, index) => index % 2 === 0));
    await network.advance(10 * TIMEOUT);
    assertEquals(leading().map(({ id }) => id), [], "neither half has three of the four voters");
    network.heal();
    keep(1);
    await network.advance(6 * TIMEOUT);
    await members.find((member) => member.isLeader() && member.id !== "m1")?.resign({ to: "m1" });
    await network.until(() => members[1].isLeader(), { within: TIMEOUT });
  });

  Deno.test(`a list ${name} can shrink to one member while the others keep running`, async () => {
    await using network = memoryNetwork();
    const { members, keep } = listed(network, 3, shape);
    for (const from of [0, 1, 2]) {
      keep(from);
      await network.advance(8 * TIMEOUT);
      assertEquals(members.filter((member) => member.isLeader()), [members[from]]);
    }
  });

  Deno.test(`a leader that is removed from a list ${name} finishes its work first, and says why`, async () => {
    await using network = memoryNetwork();
    const [warnings, steps] = [[], []];
    const { members, keep } = listed(network, 4, shape, { logger: collecting(warnings), patience: 5 * TIMEOUT });
    for (const member of members) {
      serve("default", member, async ({ signal }) => {
        steps.push(`${member.id} begins`);
        await aborted(signal);
        await network.sleep(4 * TIMEOUT);
        steps.push(`${member.id} ends`);
      });
    }
    await network.advance(3 * TIMEOUT);
    keep(1);
    await network.advance(6 * TIMEOUT);
    assertEquals(steps, ["m0 begins", "m0 ends", "m1 begins"]);
    assertEquals(members[0].nodes().m0.voter, false);
    assertEquals(warnings.filter((text) => text.includes("no longer in the list")).length, 1);
    network.partition([members[0]]);
    await network.advance(3 * TIMEOUT);
    assertMatch(members[0].quorum().why, /no longer in the list/);
  });
}

Deno.test("a list that shrinks to its last live voters expires no lease", async () => {
  for (const [size, down] of [[2, 0], [4, 1]]) {
    await using network = memoryNetwork();
    const { members, keep } = listed(network, size, SHAPES["with every member"]);
    const reasons = [];
    members[0].on("resigned", ({ reason }) => reasons.push(reason));
    serve("default", members[0], ({ signal }) => aborted(signal).then(() => network.sleep(800)));
    await network.advance(3 * TIMEOUT);
    if (down > 0) await members.at(-1).close();
    keep(1);
    await network.until(() => members[1].isLeader());
    assertEquals(reasons, ["requested"]);
  }
});

Deno.test("a member that waits for its work in close() still follows the list", async () => {
  await using network = memoryNetwork();
  const { members, keep } = listed(network, 5, SHAPES["with every member"], { patience: 60 * TIMEOUT });
  const spread = members[0].spread(["slow"], { start: () => network.sleep(120 * TIMEOUT) });
  await network.advance(3 * TIMEOUT);
  void members[0].close();
  // Closing lets time pass by itself, so these steps are timers too.
  await network.sleep(TIMEOUT);
  keep(1);
  await network.sleep(3 * TIMEOUT);
  assertGreaterOrEqual(spread.owned().length, 1);
  network.partition(members.slice(0, 3));
  await network.sleep(2 * TIMEOUT);
  assertEquals(spread.owned(), [], "its own vote and two others are no majority of the new list");
});
