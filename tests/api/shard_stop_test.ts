/** A shard's `stop` when its database is away. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AsyncResource } from "node:async_hooks";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { Session } from "../fence/stand_in.ts";
import { all, AWAY, NAMES, stage } from "./saving_shards.ts";

const fails = (error) => () => Promise.reject(error);

/** Drains the first member while the database alone is away for `ms`. Returns its shards, and the drain's time. */
async function drain(scene, ms) {
  const { network, members: [member], spreads: [spread] } = scene;
  const [names, since] = [spread.owned(), network.now];
  scene.setAway(ms > 0, { alsoWitness: false });
  void network.sleep(ms).then(() => scene.setAway(false));
  await member.update({ eligible: false });
  const took = network.now - since;
  await network.advance(60_000);
  assertEquals(names.length, 2);
  return { names, took };
}

for (const [size, ms] of [[1, 20_000], [2, 20_000], [3, 300_000], [10, 20_000], [12, 20_000]]) {
  Deno.test(`${size} members save once after an outage of ${ms / 1000} s, before anybody loads`, async () => {
    await using scene = await stage(undefined, { size });
    await scene.outage(ms);
    await scene.network.advance(20_000);
    assertEquals([scene.found(), scene.counts(), scene.errors, scene.losses()], [all(1), all(2), all(AWAY), []]);
    assertEquals(scene.recoveries().length, Math.min(size, NAMES.length));
  });
}

Deno.test("a member that has started in the outage takes no shard from an owner that it has yet to meet", async () => {
  for (let seed = 1; seed <= 6; seed++) {
    await using scene = await stage(undefined, { size: 5, seed });
    void scene.network.sleep(seed * 3000).then(scene.addMember);
    await scene.outage(20_000);
    await scene.network.advance(5000);
    assertEquals(scene.found(), all(1), `seed ${seed}`);
  }
});

Deno.test("a stop that still runs after an outage is awaited, even without the fence", async () => {
  await using scene = await stage(({ network, connect, session }) => ({
    start() {},
    async stop({ name }) {
      while (!await connect().then(() => true, () => false)) await network.sleep(1000);
      await network.sleep(10_000);
      await session.write(name);
    },
  }));
  await scene.outage(30_000);
  await scene.network.advance(30_000);
  assertEquals([scene.found(), scene.counts()], [all(1), all(1)]);
});

for (const [patience, wait] of [[undefined, 15_000], [40_000, 40_000]]) {
  Deno.test(`with a patience of ${patience}, a stop that hangs delays its shard by ${wait} ms`, async () => {
    const hangsOnce = ({ save }) => ({ stop: (shard) => shard.name === "a" ? new Promise(() => {}) : save(shard) });
    await using scene = await stage(hangsOnce, { options: { patience } });
    await scene.outage(90_000);
    await scene.network.advance(60_000);
    const delay = scene.loads.a.at - scene.loads.b.at;
    assert(delay > wait - 1500 && delay < wait + 500, `${delay} ms`);
  });
}

Deno.test("after an outage, nobody waits for a start that hangs", async () => {
  let hangs = false;
  await using scene = await stage(({ fenced }) => ({
    start: (shard) => hangs ? new Promise(() => {}) : fenced(shard),
  }));
  hangs = true;
  await scene.members[0].update({ eligible: false });
  hangs = false;
  await scene.outage(30_000);
  scene.loads = {};
  await scene.network.advance(12_000);
  assertEquals(Object.keys(scene.loads).sort(), NAMES);
});

for (const [ms, calls] of [[50, 2], [1000, 3], [2900, 4]]) {
  Deno.test(`a drain outlasts a database that is away for ${ms} ms`, async () => {
    await using scene = await stage();
    const { names } = await drain(scene, ms);
    assertEquals([scene.found(names), scene.counts(names), scene.errors], [[1, 1], [calls, calls], [AWAY, AWAY]]);
  });
}

Deno.test("a close outlasts a database that is away for a second", async () => {
  await using scene = await stage();
  const names = scene.spreads[0].owned();
  await Promise.all([scene.members[0].close(), scene.outage(1000)]);
  await scene.network.advance(10_000);
  assertEquals(scene.found(names), [1, 1]);
});

for (const [backAfter, found, losses] of [[1000, 1, 0], [4000, 0, 1]]) {
  Deno.test(`a close in an outage tries again, and the database is back after ${backAfter} ms`, async () => {
    await using scene = await stage(undefined, { size: 1 });
    scene.setAway(true);
    await scene.network.advance(30_000);
    void scene.network.sleep(backAfter).then(() => scene.setAway(false, { alsoWitness: false }));
    await scene.members[0].close();
    assertEquals([scene.session.writes().length, scene.losses().length], [found * NAMES.length, losses]);
    assertMatch([...scene.losses(), ...scene.recoveries()].join(), /for the shards (".", ){4}"." and 1 more/u);
  });
}

Deno.test("a close ends the pause between two repeats after an outage", async () => {
  await using scene = await stage(undefined, { size: 1 });
  await scene.outage(20_000);
  scene.setAway(true, { alsoWitness: false });
  await scene.network.until(() => scene.counts().every((count) => count === 3));
  await scene.network.advance(100);
  scene.setAway(false);
  await scene.members[0].close();
  assertEquals(scene.session.writes().sort(), NAMES);
});

Deno.test("a joint restart of fixed voters waits for the repeats", async () => {
  await using scene = await stage(undefined, { hasWitness: false });
  const { network, members: [, ...others], spreads: [spread] } = scene;
  const names = spread.owned();
  await Promise.all(others.map((member) => member.close()));
  await scene.outage(2500);
  await network.advance(5000);
  assert(names.every((name) => scene.calls[name].length > 1), JSON.stringify(scene.calls));
  assertEquals(names.map((name) => scene.session.writes().filter((text) => text === name).length), [1, 1]);
});

Deno.test("a stop that always fails is called four times, within patience, and its loss is logged", async () => {
  await using scene = await stage();
  const { names, took } = await drain(scene, 4000);
  assertEquals([scene.counts(names), scene.errors.slice(0, 2), scene.losses().length], [[4, 4], [AWAY, AWAY], 1]);
  assert(took < 3500, `${took} ms`);
});

const NOT_REPEATED = {
  "never uses the fence": () => ({ start() {}, stop: fails(new Error(AWAY)) }),
  "has got past the fence": ({ save }) => ({ stop: (shard) => save(shard).then(fails(new Error("No reply"))) }),
  "checks its signal": () => ({ stop: ({ signal }) => signal.throwIfAborted() }),
  "throws a TypeError": () => ({ stop: fails(new TypeError("state is undefined")) }),
};

for (const [name, handlers] of Object.entries(NOT_REPEATED)) {
  Deno.test(`a stop that ${name} is not repeated, and delays no drain`, async () => {
    await using scene = await stage(handlers);
    const { names, took } = await drain(scene, 0);
    assertEquals(scene.counts(names), [1, 1]);
    assert(took < 80, `${took} ms`);
  });
}

Deno.test("a shard that fences only in stop is repeated if that fails inside the fence", async () => {
  await using scene = await stage(({ session, save }) => ({
    start() {},
    stop: (shard, call) => call > 1 ? save(shard) : session.fence(shard),
  }));
  const { session } = scene;
  session.before = (sql) => {
    if (sql.includes("json_build_array") && scene.counts().every((count) => count < 2)) throw new Error(AWAY);
  };
  const { names } = await drain(scene, 0);
  assertEquals([scene.found(names), scene.counts(names)], [[1, 1], [2, 2]]);
});

Deno.test("a shard that fences only in stop is repeated once another shard's stop has shown that", async () => {
  await using scene = await stage(() => ({ start() {} }), { size: 1 });
  await scene.spreads[0].update(NAMES.slice(1));
  await scene.outage(20_000);
  await scene.network.advance(20_000);
  assertEquals(scene.found(NAMES.slice(1)), all(1, 5));
});

const BRANCHES = [["before", 50, ["late"], 1], ["during", 110, ["late"], 2], ["after", 400, ["early", "late"], 2]];

for (const [when, lag, found, calls] of BRANCHES) {
  Deno.test(`a branch of a failed call that writes ${when} the repeat writes nothing twice`, async () => {
    await using scene = await stage(({ network, fenced, session }) => ({
      // The successor's load would refuse the branch too.
      start: (shard) => network.sleep(1000).then(() => fenced(shard)),
      stop(shard, call) {
        const write = (text) => fenced(shard, () => session.write(`${shard.name} ${text}`));
        if (call > 1) return network.sleep(50).then(() => write("early")).then(() => write("late"));
        return Promise.all([Promise.reject(new Error(AWAY)), network.sleep(lag).then(() => write("late"))]);
      },
    }));
    const { names: [name] } = await drain(scene, 0);
    const writes = scene.session.writes().filter((text) => text.startsWith(name));
    assertEquals([writes, scene.counts([name])], [found.map((text) => `${name} ${text}`), [calls]]);
  });
}

for (const context of ["loses", "passes on"]) {
  Deno.test(`saves in a queue that ${context} their async context commit once`, async () => {
    const [queue, runners] = [[], {}];
    await using scene = await stage(({ network, save }) => ({
      stop(shard) {
        const runner = runners[shard.name] ??= context === "loses"
          ? (run) => run()
          : AsyncResource.bind((run) => run());
        const saved = new Promise((resolve) => queue.push(() => runner(() => resolve(save(shard)))));
        return Promise.race([saved, network.sleep(200).then(fails(new Error("The save has timed out")))]);
      },
    }));
    const names = scene.spreads[0].owned();
    void scene.members[0].update({ eligible: false });
    await scene.network.advance(300);
    assertEquals(queue.map((run) => run()).length, 4);
    await scene.network.advance(10_000);
    assertEquals(scene.found(names), [1, 1]);
  });
}

Deno.test("a witness that comes back slow ends the wait, if its answers allow a lease", async () => {
  await using scene = await stage(undefined, { options: { timeout: 5000 } });
  await scene.outage(30_000);
  scene.witness.set({ delay: 4000 });
  await scene.network.advance(40_000);
  scene.witness.set({ delay: 0 });
  assertEquals(scene.found(), all(1));
});

Deno.test("if one of two members crashes with the database, the other saves before it loads its shards again", async () => {
  for (const survivor of [0, 1]) {
    await using scene = await stage(undefined, { size: 2 });
    const names = scene.spreads[survivor].owned();
    scene.setAway(true);
    await scene.network.crash(scene.members[1 - survivor].on("error", () => {}));
    await scene.outage(20_000);
    await scene.network.advance(40_000);
    assertEquals(scene.found(names), [1, 1, 1]);
  }
});

Deno.test("a stop is not repeated after a partition, in which a successor has begun", async () => {
  await using scene = await stage(() => ({ stop: fails(new Error(AWAY)) }));
  const names = scene.spreads[0].owned();
  scene.network.partition([scene.members[0]]);
  await scene.network.advance(30_000);
  assertEquals([scene.counts(names), scene.found(names), scene.losses()], [[1, 1], [0, 0], []]);
  scene.network.heal();
  await scene.network.advance(2000);
  assertEquals(scene.counts(names), [1, 1]);
  assertMatch(scene.losses().join(), /^"stop" has failed for the shards ".", ".", and is not called again/u);
});

Deno.test("a member that is cut off repeats no stop when it closes", async () => {
  await using scene = await stage(() => ({ stop: fails(new Error(AWAY)) }));
  const names = scene.spreads[0].owned();
  scene.network.partition([scene.members[0]]);
  await scene.network.advance(30_000);
  await scene.members[0].close();
  assertEquals([scene.counts(names), scene.losses().length], [[1, 1], 1]);
});

for (const healed of ["the witness", "everything"]) {
  Deno.test(`voters that were cut off and replaced repeat no stop when ${healed} is back`, async () => {
    await using scene = await stage(() => ({ stop: fails(new Error(AWAY)) }));
    const { network, members, spreads, cutOff } = scene;
    const names = [...spreads[0].owned(), ...spreads[1].owned()];
    cutOff.add(0).add(1);
    network.partition([members[2]]);
    await network.advance(60_000);
    assertEquals([spreads.map((spread) => spread.owned().length), scene.counts(names)], [[0, 0, 6], all(1, 4)]);
    cutOff.clear();
    if (healed === "everything") network.heal();
    await network.advance(30_000);
    assertEquals(scene.counts(names), all(1, 4));
  });
}

Deno.test("a member that never reaches the witness again keeps no shard from a cluster with a new record", async () => {
  await using scene = await stage();
  scene.cutOff.add(0);
  scene.witness.clear();
  await scene.outage(20_000);
  await scene.network.advance(120_000);
  assertEquals(scene.spreads.map((spread) => spread.owned().length), [0, 3, 3]);
});

Deno.test("a fake member repeats a stop in real time", async () => {
  using session = new Session("postgres");
  await using member = new FakeDemocracy();
  const started = Promise.withResolvers();
  let calls = 0;
  const spread = member.spread(["a"], {
    start: (shard) => session.commit(shard).then(started.resolve),
    stop: () => ++calls < 2 && Promise.reject(new Error(AWAY)),
  }, { patience: 3000 });
  await member.elect({ election: "a" });
  await started.promise;
  await spread.close();
  assertEquals(calls, 2);
});
