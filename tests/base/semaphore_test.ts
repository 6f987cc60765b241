import { assertEquals, assertRejects } from "@std/assert";
import { Semaphore } from "../../src/base/semaphore.ts";
import { unlessAborted } from "../../src/base/waits.ts";

const settled = () => new Promise((resolve) => setTimeout(resolve));

/** Tasks that note when they begin, and end when the test says so. */
function tasks() {
  const [begun, ends] = [[], {}];
  const task = (name) => () => {
    begun.push(name);
    return (ends[name] = Promise.withResolvers()).promise;
  };
  return { begun, ends, task };
}

Deno.test("tasks get the places of their key in order, whatever the outcome, and an idle key is forgotten", async () => {
  const [semaphore, { begun, ends, task }] = [new Semaphore(2), tasks()];
  const results = ["a", "b", "c", "d"].map((name) => semaphore.run(task(name)).catch((error) => `${error}!`));
  results.push(semaphore.run(task("other"), undefined, "another key"));
  assertEquals(begun, []);
  await settled();
  assertEquals([begun, semaphore.size], [["a", "b", "other"], 2]);
  ends.b.reject("b");
  await settled();
  assertEquals(begun.slice(3), ["c"]);
  ends.a.resolve("a");
  await settled();
  for (const name of ["c", "d", "other"]) ends[name].resolve(name);
  assertEquals(await Promise.all(results), ["a", "b!", "c", "d", "other"]);
  assertEquals(semaphore.size, 0);
});

Deno.test("an abort is reported at once; a task that has begun keeps its place, and one that waits is skipped", async () => {
  const [semaphore, { begun, ends, task }, stop] = [new Semaphore(1), tasks(), new AbortController()];
  const aborted = ["stuck", "waiting"].map((name) => semaphore.run(task(name), stop.signal).catch((reason) => reason));
  void semaphore.run(task("next"));
  await settled();
  stop.abort("enough");
  aborted.push(semaphore.run(task("late"), stop.signal).catch((reason) => reason));
  assertEquals(await Promise.all(aborted), ["enough", "enough", "enough"]);
  await settled();
  assertEquals(begun, ["stuck"]);
  ends.stuck.resolve();
  await settled();
  ends.next.resolve();
  await settled();
  assertEquals([begun, semaphore.size], [["stuck", "next"], 0]);
});

Deno.test("a task that ends with its signal frees its place at the abort", async () => {
  const [semaphore, { task }, stop] = [new Semaphore(1), tasks(), new AbortController()];
  const hung = semaphore.run(() => unlessAborted(task("hung")(), stop.signal), stop.signal);
  const next = semaphore.run(() => Promise.resolve("next"));
  await settled();
  stop.abort(new Error("late"));
  await assertRejects(() => hung, Error, "late");
  assertEquals(await next, "next");
});
