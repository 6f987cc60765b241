/** The rules for connections and calls that all stores share, in virtual time. */

import { assert, assertEquals, assertLessOrEqual, assertMatch } from "@std/assert";
import { callStore } from "../../src/contracts/store_calls.ts";
import { sleep } from "../../src/base/waits.ts";
import { jobHostOf } from "../../src/host/job_host.ts";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { QUEUE_LENGTH } from "../../src/witness/connection/call_queue.ts";
import { LockedError } from "../../src/witness/connection/link.ts";
import { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { quiet } from "../support/harness/members.ts";

const hang = () => new Promise(() => {});
const refuse = (message) => () => Promise.reject(new Error(message));

/** A store object with one member. `connect` and `serve` stand for its server. */
class Scene {
  readonly open = new Set();
  readonly sent = [];
  readonly denials = [];
  readonly warnings = [];
  readonly stop = new AbortController();
  opened = 0;
  most = 0;
  share = 4;
  connect = (_owner) => this.wait(5);
  serve = (_key, _owner, _action) => this.wait(5);

  constructor(readonly clock = new VirtualClock(1), records = { read: () => "text", swap: () => true }) {
    const open = async (owner) => {
      this.opened++;
      this.most = Math.max(this.most, this.open.add(owner).size);
      owner.closed.addEventListener("abort", () => this.open.delete(owner));
      await this.connect(owner);
      const call = (name) => async (key, ...rest) => {
        this.sent.push(key);
        await this.serve(key, owner, name);
        return records[name](key, ...rest);
      };
      return { read: call("read"), swap: call("swap") };
    };
    const connector = { open, retryAfter: (error) => error.retryAfter ?? 0 };
    this.store = new StoreConnection({ kind: "redis" }, () => connector, { clock, mostConnections: () => this.share });
  }

  static async joined(clock?) {
    const scene = new Scene(clock);
    await traitsOf(scene.store).attach({
      key: "voters",
      timeout: 1000,
      signal: scene.stop.signal,
      warn: (text) => scene.warnings.push(text),
      onDenial: (text) => scene.denials.push(text),
    });
    return scene;
  }

  wait = (ms) => sleep(ms, [], this.clock);
  pass = (ms) => this.clock.run(ms, () => {});

  /** Returns an object that gets the call's outcome. */
  read(key, priority = "job", signal = this.stop.signal) {
    const call = {};
    callStore(this.store, { clock: this.clock, timeout: 1000, signal, priority }, (store) => store.read(key))
      .catch(({ message }) => message).then((outcome) => call.outcome = outcome);
    return call;
  }

  burst(count, name = "job") {
    return Array.from({ length: count }, (_, n) => this.read(`${name}${n}`));
  }

  async [Symbol.asyncDispose]() {
    this.stop.abort();
    await this.pass(0);
    assertEquals(this.open.size, 0);
    assertLessOrEqual(this.most, 4);
  }
}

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

/** What a fault does to a new connection and to a call, and the most connections that it may cost in a minute. */
const FAULTS = {
  "a server that is down": [refuse("ECONNREFUSED"), refuse("ECONNRESET"), 90],
  "a replica": [() => {}, refuse("READONLY"), 40],
  "silent logins": [hang, hang, 18],
  "silent calls": [() => {}, hang, 18],
};

/** Returns a scene in the time of a network, whose store keeps records. */
function sceneIn(network) {
  const clock = jobHostOf(network.cluster(1, { cluster: "clock" })[0]).clock;
  return new Scene(clock, network.witness());
}

for (const [name, [connect, serve, perMinute]] of Object.entries(FAULTS)) {
  Deno.test(`pool: a member and its job use the store within 12 s after ${name}`, async () => {
    for (const away of [60_000, 61_700, 63_400, 65_100, 66_800, 68_500, 600_000]) {
      const network = memoryNetwork();
      const scene = sceneIn(network);
      const logger = { debug() {}, info() {}, warn() {}, error() {} };
      const [member] = network.cluster(1, { cluster: "shop", witness: scene.store, logger });
      schedule(member, "tick", "* * * * * *", () => {});
      await network.advance(5000);
      // A connection that has met the fault never recovers.
      const [broken, answered] = [new Set(scene.open), new Set()];
      scene.connect = (owner) => (broken.add(owner), connect());
      scene.serve = (key, owner) => broken.has(owner) ? serve() : answered.add(key);
      await network.advance(away);
      assertLessOrEqual(scene.opened, perMinute * away / 60_000);
      scene.connect = () => {};
      await network.advance(12_000);
      assert(answered.has("shop") && answered.has("shop/jobs/tick"), `after ${away} ms: ${[...answered]}`);
      assertLessOrEqual(scene.most, 4);
      await Promise.all([member.close(), network.advance(20_000)]);
    }
  });
}

Deno.test("pool: a wrapped store that keeps only jobs logs a refusal as an error, and closes with its member", async () => {
  const network = memoryNetwork();
  const [scene, errors] = [sceneIn(network), []];
  const logger = { debug() {}, info() {}, warn() {}, error: (text) => errors.push(text) };
  const [member] = network.cluster(1, { cluster: "shop", logger });
  scene.connect = refuse("WRONGPASS");
  const store = { read: scene.store.read, swap: scene.store.swap };
  for (const name of ["one", "other"]) schedule(member, name, "* * * * * *", () => {}, { store });
  await network.advance(20_000);
  assertMatch(errors.join("\n"), /^.*correct the login.*WRONGPASS$/u);
  scene.connect = () => {};
  await network.advance(20_000);
  assert(scene.open.size > 0);
  await Promise.all([member.close(), network.advance(3000)]);
  assertEquals(scene.open.size, 0);
});

/** What a fault does to the calls of jobs. */
const JOB_FAULTS = {
  "refused calls": refuse("NOPERM"),
  "refused writes": (action) => action === "swap" && refuse("OOM")(),
  "a locked table": () => Promise.reject(new LockedError()),
};

for (const [name, fault] of Object.entries(JOB_FAULTS)) {
  Deno.test(`pool: under ${name}, 100 jobs make few calls, hold up no other, and are soon back`, async () => {
    const network = memoryNetwork();
    const [scene, ran] = [sceneIn(network), new Set()];
    const [member] = network.cluster(1, { cluster: "shop", witness: scene.store, logger: quiet });
    let [calls, ticks] = [0, 0];
    for (let n = 0; n < 100; n++) schedule(member, `bad${n}`, "*/5 * * * * *", () => ran.add(n));
    schedule(member, "tick", "* * * * * *", () => ticks++);
    await network.advance(5500);
    scene.serve = (key, _, action) => scene.wait(1).then(() => key.includes("bad") && (calls++, fault(action)));
    await network.advance(10_000);
    calls = ticks = 0;
    await network.advance(20_000);
    assertLessOrEqual(calls / 20, 8);
    assertEquals(ticks, 20);
    ran.clear();
    scene.serve = () => scene.wait(1);
    await network.advance(12_000);
    assertEquals(ran.size, 100);
    await Promise.all([member.close(), network.advance(20_000)]);
  });
}

const shed = (retryAfter) => Promise.reject(Object.assign(new Error("busy"), { retryAfter }));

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

for (const [name, fault] of [["the longest pause", () => shed(1e6)], ["a silent connection", hang]]) {
  Deno.test(`pool: a lone leader outlasts ${name}`, async () => {
    const network = memoryNetwork();
    const scene = sceneIn(network);
    const [member] = network.cluster(1, { cluster: "shop", witness: scene.store, logger: quiet });
    await network.advance(5000);
    let [calls, losses] = [0, 0];
    member.on("resigned", () => losses++);
    scene.serve = () => calls++ === 0 ? fault() : scene.wait(5);
    await network.advance(30_000);
    assertEquals([member.isLeader(), losses], [true, 0]);
    await Promise.all([member.close(), network.advance(20_000)]);
  });
}
