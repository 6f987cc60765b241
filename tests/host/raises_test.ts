import { assertEquals, assertStrictEquals } from "@std/assert";
import process from "node:process";
import { observe } from "../../src/host/process/observe.ts";
import { observeRaises } from "../../src/host/process/raises.ts";

Deno.test("only a signal to this process or its group is a raise, and every call passes unchanged", () => {
  const [{ kill }, passed, raised] = [process, [], []];
  const { pid } = process;
  const calls = [[pid], [pid, "SIGINT"], [pid, 2], [0, "SIGHUP"], [-pid, "SIGTERM"], [pid, 0], [pid + 1, "SIGTERM"]];
  // The check for a process group sends the signal 0.
  process.kill = (...args) => args[0] === -pid && args[1] === 0 || passed.push(args);
  const stop = observeRaises((name) => raised.push(name));
  try {
    assertEquals(calls.map((args) => process.kill(...args)), [1, 2, 3, 4, 5, 6, 7]);
  } finally {
    stop();
    process.kill = kill;
  }
  assertEquals([passed, raised], [calls, ["SIGTERM", "SIGINT", "SIGINT", "SIGHUP", "SIGTERM"]]);
});

Deno.test("the last observer of any copy of the library restores the method, in either order", async () => {
  const copy = await import("../../src/host/process/observe.ts?copy");
  for (const order of [[0, 1], [1, 0]]) {
    const [method, seen] = [() => {}, []];
    const owner = { method };
    const stops = [observe, copy.observe].map((each, index) => each(owner, "method", () => seen.push(index)));
    for (const index of order) stops[index](), owner.method();
    assertEquals(seen, [order[1]]);
    assertStrictEquals(owner.method, method);
  }
});

Deno.test("a method that the application has replaced meanwhile stays the application's", () => {
  const [owner, replacement] = [{ method() {} }, () => {}];
  const stop = observe(owner, "method", () => {});
  owner.method = replacement;
  stop();
  assertStrictEquals(owner.method, replacement);
});
