/** A shard that has to move while its `start` runs. In virtual time. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { ClosedError } from "../../mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

const never = () => new Promise(() => {});

/** The first of three members has just begun to start "a" and "b". The log has the ms since then. */
async function starting(connecting: number, options = {}, own = (_) => ({})) {
  const network = memoryNetwork();
  const { warnings, logger } = logged();
  const [member] = network.cluster(3, { logger });
  await network.advance(10_000);
  const log = [];
  let since;
  const note = (what, name = "a") => name === "a" && log.push(`${what} ${Math.round(network.now - since)}`);
  const { start = () => network.sleep(connecting), stop = () => {} } = own(network);
  const shards = member.spread(["a", "b"], {
    async start(shard) {
      if (shard.name === "a") since ??= network.now;
      shard.signal.addEventListener("abort", () => note("abort", shard.name));
      await start(shard);
      note("open", shard.name);
    },
    stop: (shard) => (note("stop", shard.name), stop(shard)),
  }, options);
  await network.until(() => since);
  return { network, member, shards, log, note, warnings, [Symbol.asyncDispose]: () => network.close() };
}

const remove = ({ shards }) => shards.update(["b"]);
const MOVES = {
  "an update": remove,
  "turning ineligible": ({ member }) => member.update({ eligible: false }),
  "the spread's close": ({ shards }) => shards.close(),
  "the member's close": ({ member }) => member.close(),
  "a close after an update": (scene) => (remove(scene), scene.shards.close()),
};

for (const [name, move] of Object.entries(MOVES)) {
  Deno.test(`${name} aborts a start at once, and stop follows that start`, async () => {
    await using scene = await starting(3900, {}, (network) => ({ stop: () => network.sleep(4900) }));
    const moved = move(scene).then(() => scene.log.push("moved"));
    await scene.network.until(() => !scene.shards.owned().includes("a"));
    await moved;
    assertEquals([scene.log, scene.warnings], [["abort 0", "open 3900", "stop 3900", "moved"], []]);
  });
}

Deno.test("after a lost lease, stop follows start, has its own patience, and ends before the next start", async () => {
  let starts = 0;
  await using scene = await starting(0, {}, (network) => ({
    start: ({ name }) => name === "a" && ++starts === 1 && network.sleep(3500),
    stop: () => network.sleep(4900),
  }));
  scene.network.partition([scene.member]);
  await scene.network.advance(1500);
  scene.network.heal();
  await scene.network.advance(10_000);
  assertMatch(scene.log.join(), /^abort \d+,open 3500,stop 3500,open 84\d\d$/u);
  assertEquals(scene.warnings.filter((text) => /start|still running/u.test(text)), []);
});

for (const [patience, wait, end] of [[undefined, 4000, 9000], [1000, 800, 1800], [20_000, 16_000, 36_000]]) {
  Deno.test(`with a patience of ${patience}, stop comes after ${wait} ms beside a start that goes on`, async () => {
    await using scene = await starting(0, { patience }, () => ({ start: never }));
    const since = scene.network.now;
    await scene.member.close();
    assertEquals([scene.log, Math.round((scene.network.now - since) / 100) * 100], [["abort 0", `stop ${wait}`], end]);
    assertEquals(scene.warnings.filter((text) => text.includes('"stop" is called beside it')).length, 1);
  });
}

Deno.test("the patience of stop begins when start has ended", async () => {
  await using scene = await starting(600, {}, () => ({ stop: never }));
  const since = scene.network.now;
  await remove(scene);
  assertEquals(Math.round((scene.network.now - since) / 100), 56);
});

Deno.test("a start that ends after its stop gets no second one, and its error is not logged", async () => {
  const start = (network) => ({ start: () => network.sleep(4500).then(() => Promise.reject(new Error("closed"))) });
  await using scene = await starting(0, {}, start);
  await scene.shards.close();
  await scene.network.advance(10_000);
  assertEquals([scene.log, scene.warnings.length], [["abort 0", "stop 4000"], 1]);
});

Deno.test("a start that throws after the abort is logged, and stopped once", async () => {
  const handlers = (network) => ({
    start: ({ name }) => network.sleep(300).then(() => name === "a" && Promise.reject(new Error("refused"))),
  });
  await using scene = await starting(0, {}, handlers);
  await remove(scene);
  assertEquals(scene.log, ["abort 0", "stop 300"]);
  assertEquals(scene.warnings.map((text) => text.includes('threw in "start"')), [true]);
});

Deno.test("a start that removes its own shard does not wait for itself", async () => {
  const handlers = (network) => ({ start: ({ name }) => network.sleep(100).then(() => name === "a" && remove(scene)) });
  await using scene = await starting(0, {}, handlers);
  await scene.network.advance(200);
  assertEquals(scene.log, ["abort 100", "open 100", "stop 100"]);
});

for (const [patience, stop] of [[undefined, 4100], [10_000, 8100]]) {
  Deno.test(`with a patience of ${patience}, a start that awaits the member's close goes on after its stop`, async () => {
    const handlers = (network) => ({
      start: ({ name }) => network.sleep(100).then(() => name === "a" && scene.member.close()),
      stop: () => network.sleep(3000),
    });
    await using scene = await starting(0, { patience }, handlers);
    await scene.network.advance(20_000);
    assertEquals(scene.log, ["abort 100", `stop ${stop}`, `open ${stop + 3000}`]);
  });
}

Deno.test("in a fake, stop follows start too", async () => {
  await using fake = new FakeDemocracy({ patience: 600_000 });
  const log = [];
  const shards = fake.spread(["a"], {
    start: ({ signal }) =>
      new Promise((resolve) => signal.onabort = () => setTimeout(resolve)).then(() => log.push("end")),
    stop: () => log.push("stop"),
  });
  await fake.elect({ election: "a" });
  await shards.update([]);
  assertEquals([log, shards.owned()], [["end", "stop"], []]);
});

const SHAPES = {
  "returns its clean-up": (member, names, connect) =>
    member.spread(names, { start: ({ name }) => connect(name).then(({ close }) => close) }),
  "keeps its promise for stop, as the docstring of stop says": (member, names, connect) => {
    const consumers = new WeakMap(); // by shard
    member.spread(names, {
      async start(shard) {
        consumers.set(shard, connect(shard.name));
        await consumers.get(shard);
      },
      stop: (shard) => consumers.get(shard).then((consumer) => consumer.close(), () => {}), // start reports a failure
    });
  },
};

for (const [shape, spread] of Object.entries(SHAPES)) {
  for (const ms of [3000, 20_000]) {
    Deno.test(`a cold start leaves one connection for each shard, if a start of ${ms} ms ${shape}`, async () => {
      await using network = memoryNetwork();
      const open = [];
      for (const member of network.cluster(3, { logger: logged().logger })) {
        const connections = new Set();
        spread(member, [..."abcdef"], async () => {
          await network.sleep(ms);
          const connection = { close: () => connections.delete(connection) };
          connections.add(connection);
          return connection;
        });
        if (open.push(connections) === 1) await network.until(() => member.elections().f);
      }
      await network.advance(60_000);
      assertEquals(open.map(({ size }) => size), [2, 2, 2]);
    });
  }
}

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
