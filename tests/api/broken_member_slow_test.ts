/** Work that fails on one member of three runs on the others. All in virtual time. */

import { assert, assertEquals, assertGreaterOrEqual, assertLessOrEqual, assertRejects } from "@std/assert";
import { HandOverError } from "../../mod.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

const SECOND = 1000;
const TIMING = { interval: SECOND, timeout: 3 * SECOND };
const ignore = () => {};

/** Members whose work throws on the first one that tries it. */
class Service {
  network = memoryNetwork();
  members;
  broken;
  isMended = false;
  failures = 0;
  /** The healthy runs that have begun, and those whose signal has not aborted. */
  begun = 0;
  running = 0;

  async start(declare, failsAfter, size = 3) {
    this.members = this.network.cluster(size, TIMING);
    const store = this.network.witness();
    for (const member of this.members) {
      declare(member, ({ signal }) => this.#work(member, signal, failsAfter), { store, network: this.network });
    }
    await this.network.until(() => this.broken);
  }

  async #work(member, signal, failsAfter) {
    this.broken ??= member;
    if (member === this.broken && !this.isMended) {
      await this.network.sleep(failsAfter);
      this.failures += 1;
      throw new Error("The disk is full");
    }
    this.begun += 1;
    this.running += 1;
    signal.addEventListener("abort", () => this.running -= 1);
  }

  get leader() {
    return this.members.find(({ id }) => id === this.broken.elections().feed?.id);
  }

  async failure(count) {
    await this.network.until(() => this.failures === count, { within: 900 * SECOND });
    await this.network.advance(SECOND);
  }

  /** Returns the seconds until the broken member leads. */
  async timeAway() {
    const from = this.network.now;
    await this.network.until(() => this.leader === this.broken, { within: 900 * SECOND });
    return (this.network.now - from) / SECOND;
  }

  /** Returns the mean of `read` over ten minutes. */
  async mean(read) {
    let sum = 0;
    for (let count = 0; count < 200; count++) {
      await this.network.advance(3 * SECOND);
      sum += read();
    }
    return sum / 200;
  }

  [Symbol.asyncDispose]() {
    return this.network.close();
  }
}

const named = (options) => (member, work) => member.election("feed", options).whileLeading(work).catch(ignore);

Deno.test("a schedule stays away from a member whose run outlasts the next firings and fails", async () => {
  await using service = new Service();
  await service.start((member, work, { store }) => schedule(member, "a", "*/30 * * * * *", work, { store }), 130_000);
  // The firing that was missed during the first run begins before the lead has moved.
  await service.failure(2);
  await service.network.advance(300 * SECOND);
  assertEquals(service.failures, 2);
  assertGreaterOrEqual(service.begun, 10);
});

Deno.test("shards that take over a minute to fail run on the healthy members", async () => {
  await using service = new Service();
  await service.start((member, start) => member.spread([..."abcdef"], { start }), 200 * SECOND);
  await service.failure(6);
  assertGreaterOrEqual(await service.mean(() => service.running), 5.4);
});

Deno.test("a member that is held down for its shards gets no others in their place", async () => {
  await using service = new Service();
  const names = Array.from({ length: 30 }, (_, index) => `orders-${index}`);
  const failed = new Set();
  const onWork = (work) => (shard) => work(shard).catch((error) => (failed.add(shard.name), Promise.reject(error)));
  // The failures come too late for a probation, which would keep the other shards away too.
  await service.start((member, work) => member.spread(names, { start: onWork(work) }), 200 * SECOND);
  await service.failure(20);
  await service.network.advance(30 * SECOND);
  const failedTwice = 20 - failed.size;
  assertGreaterOrEqual(failedTwice, 1);
  assertGreaterOrEqual(service.running, 20 + failedTwice);
});

Deno.test("a task on a timer runs on the healthy members", async () => {
  await using service = new Service();
  await service.start(async (member, task, { network }) => {
    const election = member.election("feed");
    for (;;) {
      await network.sleep(30 * SECOND);
      if (election.isLeader()) election.lead(task).catch(ignore);
    }
  }, 0);
  await service.failure(2);
  await service.network.advance(600 * SECOND);
  assertGreaterOrEqual(service.begun, 16);
});

for (const [failsAfter, expected] of [[10, [6, 80, 80]], [70, [6, 120, 480]]]) {
  Deno.test(`work that fails after ${failsAfter} s returns after ${expected.join(", ")} s`, async () => {
    await using service = new Service();
    await service.start(named(), failsAfter * SECOND);
    for (const [index, seconds] of expected.entries()) {
      await service.failure(index + 1);
      assertEquals(service.running, 1);
      const away = await service.timeAway();
      assert(away >= seconds - 1 && away <= seconds + 5, `${away} s after failure ${index + 1}`);
    }
  });
}

Deno.test("a favourite by weight is held down too", async () => {
  await using service = new Service();
  await service.start(named({ rank: "weight" }), 70 * SECOND);
  await service.failure(2);
  assertGreaterOrEqual(await service.timeAway(), 119);
});

const NOT_HELD_DOWN = {
  "a lone member": [named(), 70 * SECOND, 1],
  "a member whose failures are over five minutes apart": [named(), 310 * SECOND],
};
for (const [name, setUp] of Object.entries(NOT_HELD_DOWN)) {
  Deno.test(`${name} leads again after its backoff`, async () => {
    await using service = new Service();
    await service.start(...setUp);
    await service.failure(2);
    assertLessOrEqual(await service.timeAway(), 11);
  });
}

const ENDINGS = {
  "its successor's close": ({ leader }) => leader.close(),
  "its successor's crash": ({ leader, network }) => network.crash(leader),
  "a cordon": async ({ broken, network }) => {
    await broken.update({ eligible: false });
    await network.advance(2 * SECOND);
    await broken.update({ eligible: true });
  },
};
for (const [name, end] of Object.entries(ENDINGS)) {
  Deno.test(`a member is refused as a successor until ${name}`, async () => {
    await using service = new Service();
    await service.start(named(), 70 * SECOND);
    await service.failure(2);
    await service.network.advance(20 * SECOND);
    const refused = () => service.leader.election("feed").resign({ to: service.broken.id });
    await assertRejects(refused, HandOverError, "kept failing");
    await end(service);
    assertLessOrEqual(await service.timeAway(), 15);
  });
}

Deno.test("a member that is held down fills a vacancy at once", async () => {
  await using service = new Service();
  await service.start(named(), 70 * SECOND, 2);
  await service.failure(2);
  await service.network.advance(20 * SECOND);
  await service.leader.election("feed").withdraw();
  assertLessOrEqual(await service.timeAway(), 1);
});

Deno.test("work counts as failing while its member is held down, and until it has run there", async () => {
  await using service = new Service();
  await service.start(named(), 30 * SECOND);
  const failingFor = () => service.broken.stats().failingFor ?? 0;
  await service.failure(2);
  await service.timeAway();
  assertLessOrEqual(failingFor(), 120 * SECOND, "two failures do not alert");
  await service.failure(3);
  assertEquals(await service.mean(() => failingFor() > 120 * SECOND), 1);
  service.isMended = true;
  await service.timeAway();
  await service.network.advance(65 * SECOND);
  assertEquals(failingFor(), 0);
});

Deno.test("a hold-down does not join a failure to one that came after a long lead", async () => {
  await using service = new Service();
  await service.start(named(), 70 * SECOND);
  await service.failure(2);
  await service.timeAway();
  await service.broken.election("feed").lead(() => Promise.reject(new Error("Reset"))).catch(ignore);
  await service.network.advance(5 * SECOND);
  assertEquals(service.broken.stats().failingFor, undefined);
});
