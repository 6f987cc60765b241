/** The work queue of `examples/operator`, with a fake member and fake timers. */

import { assertEquals } from "@std/assert";
import { EventEmitter } from "node:events";
import { mock } from "node:test";
import { Controller, TIME_LIMIT } from "../../../examples/operator/controller.mjs";
import { FakeDemocracy } from "../../../src/testing/mod.ts";

const settle = () => new Promise((resolve) => setImmediate(resolve));

/** Elects a member whose server has these resources. */
async function lead(names, work = () => {}) {
  mock.timers.enable({ apis: ["setTimeout"] });
  const logged = [];
  mock.method(console, "error", (line) => logged.push(line));
  const stored = new Map(names.map((name) => [name, { metadata: { name, generation: 1, resourceVersion: 1 } }]));
  const informer = new EventEmitter();
  const member = new FakeDemocracy();
  const scene = {
    member,
    stored,
    logged,
    began: [],
    isReachable: true,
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
    list: () => scene.isReachable ? { items: [...stored.values()] } : Promise.reject(new Error("unreachable")),
    read: (name) => stored.get(name),
    reconcile({ metadata: { name } }, { signal }) {
      scene.began.push(name);
      return work(name, signal, scene);
    },
  });
  member.whileLeading((lead) => controller.run(lead));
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
  scene.isReachable = false;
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
