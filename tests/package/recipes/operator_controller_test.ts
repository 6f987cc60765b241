/** The work queue of `examples/operator`, with a fake member and fake timers. */

import { assertEquals } from "@std/assert";
import { EventEmitter, getEventListeners } from "node:events";
import { mock } from "node:test";
import { Controller, TIME_LIMIT } from "../../../examples/operator/controller.mjs";
import { FakeDemocracy } from "../../../src/testing/mod.ts";

const settle = () => new Promise((resolve) => setImmediate(resolve));
const second = () => new Promise((resolve) => setTimeout(resolve, 1000));
const numbered = (prefix, length) => Array.from({ length }, (_, n) => `${prefix}${n}`);

function reconciled(name) {
  return { metadata: { name, generation: 1, resourceVersion: 1 }, status: { observedGeneration: 1 } };
}

/** Elects a member whose server has these resources. */
async function lead(names, work = () => {}) {
  mock.timers.enable({ apis: ["setTimeout"] });
  const logged = [];
  mock.method(console, "error", (line) => logged.push(line));
  const stored = new Map(names.map((name) => [name, reconciled(name)]));
  const informer = new EventEmitter();
  const member = new FakeDemocracy();
  const scene = {
    member,
    stored,
    logged,
    began: [],
    list: () => Promise.resolve({ items: [...stored.values()] }),
    async change(name, ...fields) {
      for (const field of ["resourceVersion", ...fields]) stored.get(name).metadata[field] += 1;
      informer.emit("change", stored.get(name));
      await settle();
    },
    async pass(ms) {
      for (let passed = 0; passed < ms; passed += 1000) {
        mock.timers.tick(1000);
        await settle();
      }
    },
    [Symbol.dispose]() {
      mock.timers.reset();
      mock.restoreAll();
    },
  };
  const controller = new Controller(member, {
    informer,
    list: () => scene.list(),
    read: (name) => stored.get(name),
    reconcile({ metadata: { name } }, { signal }) {
      scene.began.push(name);
      return work(name, signal, scene);
    },
  });
  member.whileLeading(async (lead) => {
    scene.signal = lead.signal;
    scene.isRunning = true;
    await controller.run(lead).finally(() => scene.isRunning = false);
  });
  await member.elect();
  await settle();
  return scene;
}

Deno.test("operator: a write of the status keeps the back-off, and a new spec ends it", async () => {
  using scene = await lead(["bad"], (name, _, { change, began }) => {
    if (began.length < 100) change(name);
    throw new Error("invalid");
  });
  await scene.pass(120_000);
  assertEquals(scene.logged, Array(7).fill("Cannot reconcile bad: Error: invalid"));
  await scene.change("bad", "generation");
  assertEquals(scene.began.length, 8);
});

Deno.test("operator: a reconcile that ignores its signal holds up only its resource, also in the next lead", async () => {
  const hang = Promise.withResolvers();
  const signals = [];
  using scene = await lead([..."abcde"], (name, signal) => {
    signals.push(signal);
    if (name !== "e") return hang.promise;
  });
  assertEquals(scene.began.join(""), "abcd");
  await scene.pass(3 * TIME_LIMIT);
  assertEquals(signals.map(({ aborted }) => aborted), [true, true, true, true, false]);
  await scene.member.lose();
  await scene.member.elect();
  await settle();
  assertEquals(scene.began.join(""), "abcdee");
  hang.resolve();
  await settle();
  assertEquals(scene.began.join(""), "abcdeeabcd");
});

Deno.test("operator: changes during a reconcile cause one more after it", async () => {
  const hang = Promise.withResolvers();
  using scene = await lead(["a"], () => hang.promise);
  await scene.change("a", "generation");
  await scene.change("a", "generation");
  assertEquals(scene.began, ["a"]);
  hang.resolve();
  await settle();
  assertEquals(scene.began, ["a", "a"]);
});

Deno.test("operator: with a silent watch, it finds a new resource, repeats an old one and skips a deleted one", async () => {
  using scene = await lead(["old", "deleted"]);
  scene.stored.delete("deleted");
  scene.stored.set("new", { metadata: { name: "new", generation: 1 } });
  await scene.pass(300_000);
  assertEquals(scene.began, ["old", "deleted", "new", "old"]);
  assertEquals(scene.logged, []);
});

Deno.test("operator: a leader that cannot reach the server resigns", async () => {
  using scene = await lead(["a"]);
  scene.list = () => Promise.reject(new Error("unreachable"));
  await scene.pass(60_000);
  assertEquals(scene.member.isLeader(), false);
});

Deno.test("operator: the retries of resources that hang leave room for a healthy one", async () => {
  const hang = (signal) => new Promise((_, reject) => signal.onabort = () => reject(signal.reason));
  using scene = await lead(["healthy", ..."abcdefgh"], (name, signal) => name === "healthy" || hang(signal));
  await scene.pass(2.5 * TIME_LIMIT);
  await scene.change("healthy", "generation");
  assertEquals(scene.began.at(-1), "healthy");
});

Deno.test("operator: a removed finalizer is noticed", async () => {
  using scene = await lead(["a"]);
  const { metadata } = scene.stored.get("a");
  metadata.finalizers = ["example.com/entry"];
  await scene.change("a", "generation");
  delete metadata.finalizers;
  await scene.change("a");
  assertEquals(scene.began, ["a", "a", "a"]);
});

Deno.test("operator: a change gets the next free worker after an election, and is reconciled once", async () => {
  using scene = await lead(numbered("u", 100), second);
  await scene.change("u99", "generation");
  await scene.pass(30_000);
  assertEquals(scene.began, numbered("u", 99).toSpliced(4, 0, "u99"));
});

for (const source of ["list", "informer"]) {
  Deno.test(`operator: a change from before the election goes first when the ${source} brings all resources`, async () => {
    using scene = await lead([], second);
    await scene.member.lose();
    for (const name of numbered("u", 100)) scene.stored.set(name, reconciled(name));
    scene.stored.get("u99").metadata.generation += 1;
    if (source === "informer") scene.list = () => new Promise(() => {});
    await scene.member.elect();
    await settle();
    if (source === "informer") { for (const name of scene.stored.keys()) await scene.change(name); }
    await scene.pass(1000);
    assertEquals(scene.began.indexOf("u99"), 4);
  });
}

Deno.test("operator: a flood of changes starves neither the retries nor the full pass", async () => {
  const changing = numbered("c", 200);
  const names = [...numbered("r", 30), ...numbered("u", 100), ...changing];
  using scene = await lead(names, (name) => name.startsWith("r") ? Promise.reject(new Error("invalid")) : second());
  for (const name of changing) await scene.change(name, "generation");
  await scene.pass(30_000);
  const turns = (prefix) => scene.began.slice(-50).filter((name) => name.startsWith(prefix)).length;
  assertEquals([..."cru"].map(turns), [30, 10, 10]);
});

Deno.test("operator: a hand-over does not wait for a list, which may fail later", async () => {
  using scene = await lead(["a"]);
  const list = Promise.withResolvers();
  scene.list = () => list.promise;
  await scene.pass(60_000);
  const resigned = scene.member.resign();
  await settle();
  assertEquals(scene.isRunning, false);
  list.reject(new Error("late"));
  await resigned;
  assertEquals(scene.logged, []);
});

Deno.test("operator: a finished list leaves no listener on the lead's signal", async () => {
  using scene = await lead(["a"]);
  const before = getEventListeners(scene.signal, "abort").length;
  await scene.pass(300_000);
  assertEquals(getEventListeners(scene.signal, "abort").length, before);
});

Deno.test("operator: after an election, a resource that has failed does not wait for the unchanged ones", async () => {
  using scene = await lead([], second);
  await scene.member.lose();
  for (const name of [...numbered("same", 50), "failed"]) scene.stored.set(name, reconciled(name));
  scene.stored.get("failed").status.ready = false;
  await scene.member.elect();
  await settle();
  await scene.pass(1000);
  assertEquals(scene.began.indexOf("failed"), 4);
});
