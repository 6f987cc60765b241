/** A close waits for the handlers of `resigned`. In virtual time. */

import { assertAlmostEquals, assertEquals, assertLess, assertMatch } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

const never = () => new Promise(() => {});

/** The leader of three members. `close` resolves with the ms that its close has taken. */
async function stage() {
  const network = memoryNetwork();
  const { warnings, logger } = logged();
  const members = network.cluster(3, { logger });
  await network.advance(10_000);
  const leader = members.find((member) => member.isLeader());
  const close = async () => {
    const since = network.now;
    await leader.close();
    return network.now - since;
  };
  return { network, members, leader, warnings, close, [Symbol.asyncDispose]: () => network.close() };
}

const LISTENS = {
  "on": (leader, handler) => leader.on("resigned", handler),
  "once": (leader, handler) => leader.once("resigned", handler),
  "addEventListener": (leader, handler) => leader.addEventListener("resigned", handler),
  "handleEvent": (leader, handleEvent) => leader.addEventListener("resigned", { handleEvent }),
  "a named election": (leader, handler) => leader.election("e").on("resigned", handler),
};

for (const [name, listen] of Object.entries(LISTENS)) {
  Deno.test(`a close waits for a handler of ${name}, and the next leader does not`, async () => {
    await using scene = await stage();
    const { network, members, leader } = scene;
    let isLed;
    listen(leader, () => network.sleep(3000).then(() => isLed = members.some((member) => member.isLeader())));
    await network.advance(5000);
    assertAlmostEquals(await scene.close(), 3000, 50);
    assertEquals([isLed, scene.warnings], [true, []]);
  });
}

Deno.test("a handler that was removed, in any way, is not called", async () => {
  await using scene = await stage();
  const { leader } = scene;
  const [handler, other] = [() => never(), new AbortController()];
  leader.on("resigned", handler).off("resigned", handler);
  leader.addEventListener("resigned", handler);
  leader.addEventListener("resigned", handler);
  leader.removeEventListener("resigned", handler);
  leader.addEventListener("resigned", never, { signal: other.signal });
  other.abort();
  assertLess(await scene.close(), 50);
});

for (const [ago, wait, warnings] of [[undefined, 5000, 1], [2000, 3000, 0], [6000, 0, 0]]) {
  const when = ago === undefined ? "in the close" : `${ago} ms before the close`;
  Deno.test(`a handler that begins ${when} and never ends holds that up for ${wait} ms`, async () => {
    await using scene = await stage();
    scene.leader.on("resigned", never);
    if (ago !== undefined) await scene.leader.resign().then(() => scene.network.advance(ago));
    assertAlmostEquals(await scene.close(), wait, 50);
    assertEquals(scene.warnings.map((text) => text.includes("return no promise")), Array(warnings).fill(true));
  });
}

for (const begin of ["close", "resign"]) {
  Deno.test(`after ${begin}(), a handler that awaits close() does not wait for itself`, async () => {
    await using scene = await stage();
    const { network, leader } = scene;
    const since = network.now;
    let took;
    leader.on("resigned", async () => {
      await network.sleep(300);
      await leader.close();
      took = network.now - since;
    });
    void leader[begin]();
    await network.until(() => took);
    assertAlmostEquals(took, 300, 50);
    assertEquals(scene.warnings, []);
  });
}

Deno.test("a handler that awaits an update after the member has left holds up no close", async () => {
  await using scene = await stage();
  const { network, leader } = scene;
  leader.on("resigned", () => network.sleep(300).then(() => leader.update({ metadata: { role: "follower" } })));
  assertLess(await scene.close(), 1000);
  assertEquals(scene.warnings, []);
});

Deno.test("a rejection during the close is logged, and the other handlers are still awaited", async () => {
  await using scene = await stage();
  scene.leader.on("resigned", () => Promise.reject(new Error("broken"))).on("resigned", () => scene.network.sleep(300));
  assertAlmostEquals(await scene.close(), 300, 50);
  assertMatch(scene.warnings.join("|"), /^A handler of "resigned" has failed[^|]*$/u);
});

Deno.test("outside a close, a rejection is still unhandled", async () => {
  await using scene = await stage();
  const unhandled = new Promise((resolve) =>
    addEventListener("unhandledrejection", (event) => (event.preventDefault(), resolve(event.reason)), { once: true })
  );
  await scene.leader.on("resigned", () => Promise.reject("broken")).resign();
  assertEquals(await unhandled, "broken");
});
