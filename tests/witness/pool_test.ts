/** The rules for connections and calls that all stores share, in virtual time. */

import { assertEquals, assertLessOrEqual, assertMatch } from "@std/assert";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { QUEUE_LENGTH } from "../../src/witness/connection/call_queue.ts";
import { LockedError } from "../../src/witness/connection/link.ts";
import { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { hang, refuse, Scene, shed } from "./pool_scene.ts";

const outcomes = (calls) => [...new Set(calls.map(({ outcome }) => outcome))];

Deno.test("pool: a call waits while the other thread has all connections", async () => {
  await using scene = await Scene.joined();
  scene.share = 0;
  const call = scene.read("voters");
  await scene.pass(3000);
  assertEquals(scene.opened, 0);
  scene.share = 1;
  await scene.pass(200);
  assertEquals(call.outcome, "text");
});

Deno.test("pool: a queue of a minute fails no call, and its connections close again", async () => {
  await using scene = await Scene.joined();
  scene.serve = () => scene.wait(600);
  const calls = scene.burst(300);
  await scene.pass(70_000);
  assertEquals([outcomes(calls), scene.opened, scene.open.size], [["text"], 3, 1]);
  await scene.pass(60_000);
  assertEquals(scene.open.size, 0);
});

Deno.test("pool: each of two threads keeps to its share of the connections", async () => {
  for (const share of [1, 3]) {
    await using scene = Object.assign(await Scene.joined(), { share, serve: hang });
    scene.burst(10);
    for (let second = 0; second < 30; second++) await scene.pass(1000).then(() => scene.read("voters"));
    assertEquals(scene.most, share);
  }
});

Deno.test("pool: urgent calls go first, and one that is taken back is never sent", async () => {
  await using scene = await Scene.joined();
  const stop = new AbortController();
  scene.read("aborted", "lease", stop.signal);
  for (const each of ["history", "job", "lease", "voters"]) scene.read(each, each);
  scene.read("later job");
  stop.abort();
  await scene.pass(1000);
  assertEquals([scene.sent, scene.opened], [["voters", "lease", "job", "later job", "history"], 1]);
});

Deno.test("pool: a full queue drops history, and takes the voters' record", async () => {
  await using scene = await Scene.joined();
  scene.connect = hang;
  const history = scene.read("history", "history");
  let failed = 0;
  for (let n = 1; n < QUEUE_LENGTH; n++) scene.store.read("job", scene.stop.signal).catch(() => failed++);
  const voters = scene.read("voters");
  await scene.pass(1);
  assertMatch(history.outcome, /65536 calls that wait/u);
  assertEquals([failed, voters.outcome], [0, undefined]);
});

Deno.test("pool: an abandoned call keeps its connection until the server answers", async () => {
  await using scene = await Scene.joined();
  scene.serve = () => scene.wait(5000);
  for (let n = 0; n < 20; n++) {
    const stop = new AbortController();
    scene.read("job", "job", stop.signal);
    await scene.pass(240);
    stop.abort();
  }
  assertEquals([scene.sent.length, scene.opened], [3, 3]);
});

Deno.test("pool: the voters' record gets through within a second when all connections fall silent under load", async () => {
  await using scene = await Scene.joined();
  scene.serve = () => scene.wait(100);
  scene.burst(200);
  await scene.pass(2000);
  const silent = new Set(scene.open);
  scene.serve = (_, owner) => silent.has(owner) ? hang() : scene.wait(5);
  await scene.pass(100);
  const voters = scene.read("voters");
  await scene.pass(1000);
  assertEquals([voters.outcome, silent.size], ["text", 3]);
  const job = scene.read("job");
  await scene.pass(10_000);
  assertEquals([job.outcome, scene.open.intersection(silent).size], ["text", 0]);
});

Deno.test("pool: a call ends although the driver never loads", async () => {
  const clock = new VirtualClock(1);
  const read = new StoreConnection({ kind: "redis" }, hang, { clock }).read("key", new AbortController().signal);
  const outcome = read.catch(({ message }) => message);
  await clock.run(11_000, () => {});
  assertEquals(await outcome, "no answer within 10000 ms");
});

Deno.test("pool: a blocked thread is no silent store", async () => {
  const clock = new VirtualClock(1);
  const after = clock.after.bind(clock);
  // No timer fires during the first half minute.
  clock.after = (ms, run) => after(Math.max(ms, 30_000 - clock.now()), run);
  await using scene = await Scene.joined(clock);
  scene.connect = () => {};
  scene.serve = (key) => scene.wait(key === "voters" ? 30_001 : 1);
  const calls = [scene.read("voters"), scene.read("job")];
  await scene.pass(32_000);
  assertEquals(outcomes(calls), ["text"]);
});

Deno.test("pool: rows whose locks the server waits for share one connection, and the error names the lock", async () => {
  await using scene = await Scene.joined();
  scene.serve = (key) => key.startsWith("locked") ? scene.wait(1000).then(() => Promise.reject(new LockedError())) : 0;
  const locked = scene.burst(9, "locked");
  await scene.pass(5000);
  for (let n = 0; n < 100; n++) {
    const other = scene.read("other");
    await scene.pass(200);
    assertEquals(other.outcome, "text");
  }
  assertMatch(outcomes(locked).join(), /^another transaction has locked [^,]*, or roll it back$/u);
  const waiting = scene.read("locked0");
  await scene.pass(500);
  scene.serve = () => {};
  await scene.pass(1000);
  assertEquals(waiting.outcome, "text");
});

Deno.test("pool: a server that has one free connection serves all calls", async () => {
  await using scene = await Scene.joined();
  scene.connect = () => scene.open.size > 1 && refuse("too many")();
  scene.serve = () => scene.wait(100);
  const calls = scene.burst(100);
  await scene.pass(11_000);
  assertEquals(outcomes(calls), ["text"]);
  assertLessOrEqual(scene.opened, 20);
});

Deno.test("pool: a refusal is told every ten minutes, a warning once, and an outage is no refusal", async () => {
  await using scene = await Scene.joined();
  for (const reason of ["ECONNREFUSED", ...Array(15).fill("WRONGPASS")]) {
    scene.connect = ({ warn }) => (warn("risk"), refuse(reason)());
    const calls = scene.burst(10);
    await scene.pass(60_000);
    assertEquals(outcomes(calls), [reason]);
  }
  assertEquals([scene.denials, scene.warnings], [["WRONGPASS", "WRONGPASS"], ["risk"]]);
});

Deno.test("pool: a server gets the pause that it asks for, up to a limit, and keeps its connection", async () => {
  for (const [key, asked, granted] of [["job", 5000, 5000], ["job", 1e6, 30_000], ["voters", 1e6, 8000]]) {
    await using scene = await Scene.joined();
    scene.serve = () => scene.wait(5).then(() => shed(asked));
    for (let ms = 0; ms < 3 * granted; ms += 500) {
      scene.read(key);
      await scene.pass(500);
    }
    assertEquals([scene.sent.length, scene.opened], [3, 1]);
  }
});

Deno.test("pool: a swap gets the store's own answer, and one that fails is not sent again", async () => {
  await using scene = new Scene(undefined, { swap: (key) => key === "stored" });
  const swap = async (key) => {
    const outcome = scene.store.swap(key, "a", "b", scene.stop.signal).catch(({ message }) => message);
    await scene.pass(200_000);
    return await outcome;
  };
  assertEquals([await swap("stored"), await swap("other")], [true, false]);
  scene.serve = refuse("ECONNRESET");
  assertEquals([await swap("lost"), scene.sent], ["ECONNRESET", ["stored", "other", "lost"]]);
});

Deno.test("pool: a read does not take the answer of one that began before it", async () => {
  await using scene = new Scene(undefined, { read: (key) => `${key} ${++answers}` });
  let answers = 0;
  scene.serve = () => scene.wait(100);
  const first = scene.read("k");
  await scene.pass(50);
  const second = scene.read("k");
  await scene.pass(1000);
  assertEquals([first.outcome, second.outcome], ["k 1", "k 2"]);
});

Deno.test("pool: a member is told only the texts that the store has under its key", async () => {
  await using scene = new Scene(undefined, { read: (key) => `read ${key}`, swap: (_, expected) => expected === "a" });
  const [{ signal }, told] = [scene.stop, []];
  await traitsOf(scene.store).attach({ key: "k", timeout: 1000, signal, warn() {}, onText: (text) => told.push(text) });
  for (const key of ["k", "other"]) {
    scene.read(key);
    await scene.pass(1000);
    for (const expected of ["a", "b"]) scene.store.swap(key, expected, `after ${expected}`, signal);
    await scene.pass(1000);
  }
  assertEquals(told, ["read k", "after a"]);
});
