/** Work that throws while its database, which is also the witness, is away. */

import { assertEquals, assertLess, assertLessOrEqual } from "@std/assert";
import { foldWorkFailures } from "../../../src/host/work/repeated_failures.ts";
import { settled } from "./fleet.ts";

const SECOND = 1000;
const KINDS = ["default", "named", "shard"];
const failuresIn = ({ warnings }) => warnings.filter((text) => text.includes("stands aside")).length;

/** Each member has work of each kind, which throws while `scene.isBroken`. */
async function serving(size, outage = 600 * SECOND) {
  const scene = Object.assign(await settled(size, { outage }), { working: new Set(), starts: 0, isBroken: false });
  const workOf = (kind) => async ({ signal }) => {
    scene.starts++;
    for (; !signal.aborted && !scene.isBroken; await scene.network.sleep(500)) scene.working.add(kind);
    scene.working.delete(kind);
    throw new Error("connection refused");
  };
  for (const member of scene.members()) {
    void member.whileLeading(workOf("default"));
    void member.election("named").whileLeading(workOf("named"));
    member.spread(["shard"], { start: workOf("shard") });
  }
  await scene.until(() => scene.working.size === KINDS.length);
  return scene;
}

async function beAway(scene, seconds) {
  scene.isBroken = true;
  scene.witness.set({ away: true });
  await scene.run(seconds * SECOND);
  scene.witness.set({ away: false });
}

// The first two outages fit between two ordinary reads, and the last outlasts the leads.
for (const [size, seconds, outage] of [[1, 30], [4, 70], [3, 70, 60 * SECOND]]) {
  Deno.test(`among ${size}, work begins within 12 s of an outage of ${seconds} s, with one warning each`, async () => {
    await using scene = await serving(size, outage);
    await beAway(scene, seconds);
    scene.isBroken = false;
    await scene.until(() => scene.working.size === KINDS.length, 12 * SECOND);
    assertEquals(failuresIn(scene), size);
  });
}

Deno.test("work whose connections return a little after the witness's begins with the first backoff", async () => {
  await using scene = await serving(1);
  await beAway(scene, 100);
  await scene.run(7 * SECOND);
  scene.isBroken = false;
  await scene.until(() => scene.working.size === KINDS.length, 5 * SECOND);
});

for (const [witness, delay] of [["healthy", 5], ["slow", 1500]]) {
  Deno.test(`work that stays broken after an outage backs off beside a ${witness} witness`, async () => {
    await using scene = await serving(1);
    await beAway(scene, 20);
    scene.witness.set({ delay });
    await scene.run(90 * SECOND);
    const [starts, reads] = [scene.starts, scene.witness.reads];
    await scene.run(120 * SECOND);
    assertLessOrEqual(scene.starts - starts, 4 * KINDS.length);
    if (witness === "healthy") assertLess(scene.witness.reads - reads, 5 * KINDS.length);
  });
}

Deno.test("a member that was cut off from the database gets its share of the shards back", async () => {
  await using scene = await settled(2, { outage: 600 * SECOND });
  const names = [..."abcdef"];
  let isCut = false;
  for (const member of scene.members()) member.spread(names, { start() {} });
  const member = scene.start({ witness: scene.through(() => !isCut) });
  await scene.run(5 * SECOND);
  isCut = true;
  const spread = member.spread(names, { start: () => isCut && Promise.reject(new Error("no route")) });
  await scene.run(80 * SECOND);
  isCut = false;
  await scene.until(() => spread.owned().length === 2, 12 * SECOND);
});

Deno.test("each cause of failed work is a warning once in two minutes, and so are five at most", () => {
  let now = 0;
  const levels = [];
  const log = foldWorkFailures((level) => levels.push(level), () => now);
  const warns = (message) => {
    log("warn", "work-failed", "", { err: new Error(message) });
    return levels.pop() === "warn";
  };
  assertEquals(["port 1", "port 2", ..."aabcde"].filter(warns), ["port 1", ..."abcd"]);
  now = 120 * SECOND;
  assertEquals([..."aea"].filter(warns), [..."ae"]);
});
