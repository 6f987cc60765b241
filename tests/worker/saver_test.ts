import { assertEquals } from "@std/assert";
import { createMember, wakeAt } from "../../src/core/step.ts";
import { Saver } from "../../src/worker/saver.ts";
import { configOf, EPOCH, TIMEOUT } from "../core/harness.ts";

Deno.test("a lone member leads only once its vote is saved, and warns meanwhile", () => {
  const seen = [];
  let failure = "the disk is full";
  const file = { path: "state", saved: undefined, save: () => (failure ?? void seen.push("saved")) };
  const member = createMember(configOf(1, { storage: file }), { now: 0, wall: EPOCH });
  const saver = new Saver(member, file, (level) => seen.push(level));
  const step = (now, event) => {
    for (const { kind } of saver.step({ ...event, now, wall: EPOCH + now })) if (kind === "elected") seen.push(kind);
  };
  const runUntil = (end) => {
    while (wakeAt(member) < end) step(wakeAt(member), { kind: "tick" });
    return seen.splice(0);
  };
  step(0, { kind: "peers", addresses: [], clusterSize: 1 });
  assertEquals(runUntil(4 * TIMEOUT), ["warn"]);
  failure = undefined;
  const later = runUntil(8 * TIMEOUT);
  assertEquals([later.slice(0, 2), later.slice(later.indexOf("elected") - 1).slice(0, 2)], [
    ["saved", "info"],
    ["saved", "elected"],
  ]);
});
