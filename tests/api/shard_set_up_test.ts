import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { ClosedError } from "../../mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

/** The first of three members has just begun to start "a" and "b". The log has the ms since then. */
async function starting(connecting: number, options = {}, own = (_) => ({})) {
  const network = memoryNetwork();
  const { warnings, logger } = logged();
  const [member, peer] = network.cluster(3, { logger });
  await network.advance(10_000);
  const log = [];
  let since;
  const note = (what, name) => name === "a" && log.push(`${what} ${Math.round(network.now - since)}`);
  const { start = () => network.sleep(connecting), stop = () => {} } = own(network);
  const shards = member.spread(["a", "b"], {
    async start(shard) {
      if (shard.name === "a") since ??= network.now;
      await start(shard);
      note("open", shard.name);
    },
    stop: (shard) => (note("stop", shard.name), stop(shard)),
  }, options);
  await network.until(() => since);
  return { network, member, peer, shards, log, warnings, [Symbol.asyncDispose]: () => network.close() };
}

const remove = ({ shards }) => shards.update(["b"]);
const MOVES = [
  ["an update waits", remove, ["open 600", "stop 600"]],
  ["a drain waits", ({ member }) => member.update({ eligible: false }), ["open 600", "stop 600"]],
  ["the spread's close does not wait", ({ shards }) => shards.close(), ["stop 0", "open 600"]],
  ["the member's close does not wait", ({ member }) => member.close(), ["stop 0", "open 600"]],
  ["a close ends an update's wait", (scene) => [remove(scene), scene.shards.close()], ["stop 0", "open 600"]],
];

for (const [name, move, expected] of MOVES) {
  Deno.test(`${name} for a shard that is connecting`, async () => {
    await using scene = await starting(600);
    void move(scene);
    await scene.network.advance(700);
    assertEquals([scene.log, scene.shards.owned().includes("a"), scene.warnings], [expected, false, []]);
  });
}

Deno.test("rebalancing leaves one connection for each shard", async () => {
  await using network = memoryNetwork();
  const names = [..."abcdef"];
  const open = [];
  for (const member of network.cluster(3, { patience: 5000 })) {
    const connections = new Set();
    const shards = member.spread(names, {
      start: ({ name }) => network.sleep(4900).then(() => connections.add(name)),
      stop: ({ name }) => connections.delete(name),
    });
    if (open.push(connections) === 1) await network.until(() => shards.owned().length === names.length);
  }
  await network.advance(30_000);
  assertEquals(open.map(({ size }) => size), [2, 2, 2]);
});

Deno.test("a lost lease ends the wait for a start", async () => {
  await using scene = await starting(4000, { patience: 5000 });
  void remove(scene);
  scene.network.partition([scene.member]);
  await scene.network.advance(1000);
  assertMatch(scene.log.join(), /^stop \d+$/u);
});

for (const [patience, wait] of [[undefined, 2500], [1000, 1000], [20_000, 5000]]) {
  Deno.test(`with a patience of ${patience}, a slower start is stopped at ${wait} ms, with one warning`, async () => {
    await using scene = await starting(wait + 500, { patience });
    await remove(scene);
    await scene.network.advance(2000);
    assertEquals(scene.log, [`stop ${wait}`, `open ${wait + 500}`]);
    assertEquals(scene.warnings.map((text) => text.includes('has returned after its "stop"')), [true]);
  });
}

const SAFE = {
  "checks its signal": (network) => ({ start: (shard) => network.sleep(1500).then(() => shard.signal.aborted) }),
  "is awaited by stop": (network, all = {}) => ({
    start: ({ name }) => all[name] = network.sleep(1500),
    stop: ({ name }) => all[name],
  }),
  "loops until stop, unless it has nothing to do": (network, stopped = new Set("b")) => ({
    async start({ name }) {
      while (!stopped.has(name)) await network.sleep(500);
    },
    stop: ({ name }) => stopped.add(name),
  }),
};

for (const [name, handlers] of Object.entries(SAFE)) {
  Deno.test(`an older start that ${name} is stopped at once, in silence`, async () => {
    await using scene = await starting(0, { patience: 1000 }, handlers);
    await scene.network.advance(1200);
    await remove(scene);
    await scene.network.advance(2000);
    assertEquals([scene.log, scene.warnings], [["stop 1200", "open 1500"], []]);
  });
}

Deno.test("a start that throws during the wait is logged, and stopped once", async () => {
  const handlers = (network) => ({
    start: ({ name }) => network.sleep(300).then(() => name === "a" && Promise.reject(new Error("refused"))),
  });
  await using scene = await starting(0, {}, handlers);
  await remove(scene);
  assertEquals([scene.log, scene.warnings.length], [["stop 300"], 1]);
});

Deno.test("a start that removes its own shard does not wait for itself", async () => {
  const handlers = (network) => ({ start: ({ name }) => network.sleep(100).then(() => name === "a" && remove(scene)) });
  await using scene = await starting(0, {}, handlers);
  await scene.network.advance(200);
  assertEquals(scene.log, ["stop 100", "open 100"]);
});

Deno.test("a fake does not wait for a start", async () => {
  const fake = new FakeDemocracy();
  const { promise, resolve } = Promise.withResolvers();
  const shards = fake.spread(["a"], { start: () => promise, stop: resolve });
  await fake.elect({ election: "a" });
  await shards.update([]);
  assertEquals(shards.owned(), []);
});

Deno.test("an update during the member's close starts nothing, and resolves once the shards have stopped", async () => {
  await using network = memoryNetwork();
  const witness = network.witness();
  const member = network.join({ cluster: "shop", source: "127.0.0.1:1", witness });
  const log = [];
  const shards = member.spread(["a"], {
    start: ({ name }) => log.push(`start ${name}`),
    stop: ({ name }) => network.sleep(500).then(() => log.push(`stop ${name}`)),
  });
  await network.until(() => log.length);
  witness.set({ delay: 300 });
  const closed = member.close();
  await shards.update(["a", "b"]);
  assertEquals(log, ["start a", "stop a"]);
  // The member now records its end.
  await network.sleep(50);
  await shards.update(["c"]);
  await closed;
  await assertRejects(() => shards.update(["a"]), ClosedError);
  assertEquals(log, ["start a", "stop a"]);
});
