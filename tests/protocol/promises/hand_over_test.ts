/** A voluntary hand-over aborts the work, keeps the lease until the work has ended, and then hands over. */

import {
  assert,
  assertAlmostEquals,
  assertEquals,
  assertGreaterOrEqual,
  assertLess,
  assertMatch,
  assertRejects,
} from "@std/assert";
import { ClosedError, HandOverError } from "../../../mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, INTERVAL, KINDS, serve, TIMEOUT, working } from "./kinds.ts";

/** A few round trips of the network in memory, in ms. */
const AT_ONCE = 20;
/** The default wait for aborted work, and the longest for which a `close()` inside the work is held, in ms. */
const PATIENCE = 5000;

const WAYS = {
  close: [KINDS, ({ member }) => member.close()],
  "graceful close": [KINDS, ({ member }) => member.close({ graceful: true })],
  ineligible: [KINDS, ({ member }) => member.update({ eligible: false })],
  withdraw: [["named", "shard"], ({ job }) => job.leave()],
  resign: [["default", "named"], ({ job }) => job.election.resign()],
  "resign to": [["default", "named"], ({ job, member }) => job.election.resign({ to: otherThan(member) })],
};

function otherThan({ id }) {
  return id === "member-2" ? "member-1" : "member-2";
}

function assertFollows(first, next) {
  assert(first.ended !== undefined, "the first run has ended");
  assertGreaterOrEqual(next.began, first.ended, "the next run begins after the first has ended");
  assertLess(next.began - first.ended, AT_ONCE, "the next run begins at once");
  assert(next.index !== first.index && next.token > first.token, "another member leads under a higher token");
}

for (const [way, [kinds, handOver]] of Object.entries(WAYS)) {
  const isHeld = way.endsWith("close");
  for (const kind of kinds) {
    Deno.test(`${way} waits for the work of a ${kind} election, also beyond a lease`, async () => {
      await using scene = await working(kind, { windDown: 2500, options: { patience: 3000 } });
      await handOver(scene);
      assertEquals(scene.first.ended - scene.first.aborted, 2500, "the call resolves after the work");
      assertFollows(scene.first, await scene.next());
      assertEquals(scene.warnings, []);
    });

    Deno.test(`${way} in a ${kind} election runs out of patience after 5 s, and says so`, async () => {
      await using scene = await working(kind, { windDown: 60_000 });
      void handOver(scene);
      const waited = (await scene.next()).began - scene.first.aborted;
      assert(waited >= PATIENCE && waited < PATIENCE + AT_ONCE, `waited ${waited} ms`);
      assertEquals(scene.warnings.filter((text) => text.includes('raise "patience"')).length, 1);
    });

    Deno.test(`work of a ${kind} election that awaits ${way} ${isHeld ? "goes on after 5 s" : "does not wait for itself"}`, async () => {
      await using network = memoryNetwork();
      const warnings = [];
      const members = network.cluster(3, { logger: collecting(warnings) });
      let took;
      for (const member of members) {
        const job = serve(kind, member, async () => {
          await network.sleep(3 * TIMEOUT);
          if (took !== undefined) return;
          const began = network.now;
          took = Infinity;
          await handOver({ member, job });
          took = network.now - began;
        });
      }
      await network.until(() => took < Infinity);
      assertAlmostEquals(took, isHeld ? PATIENCE : 0, AT_ONCE);
      assertEquals(warnings.map((text) => text.includes("close() was called inside the work")), isHeld ? [true] : []);
    });
  }
}

Deno.test("work that closes the member while it is being closed waits for itself for only 5 s", async () => {
  await using scene = await working("default", { windDown: 0, afterAbort: (member) => member.close() });
  void scene.member.close();
  assertAlmostEquals((await scene.next()).began - scene.first.aborted, PATIENCE, AT_ONCE);
});

Deno.test("work that asks for a hand-over keeps the lease until it ends, whether or not it awaits the call", async () => {
  for (const ask of [(member) => member.resign(), (member) => void member.close().catch(() => {})]) {
    await using scene = await working("default", { windDown: 0 });
    let ended;
    void scene.member.lead(async () => {
      await ask(scene.member);
      await scene.network.sleep(400);
      ended = scene.network.now;
    });
    assertGreaterOrEqual((await scene.next()).began, ended);
    assertEquals(scene.warnings, []);
  }
});

Deno.test("a close() in one work returns after the other work, and its lead() after the member has closed", async () => {
  await using scene = await working("default", { windDown: 6000, options: { patience: 10_000 } });
  const { network, member, first } = scene;
  assertEquals(await member.lead(() => member.close().then(() => network.now)), first.aborted + 6000);
  assertEquals(Object.keys(member.nodes()).filter((id) => id !== member.id), []);
});

Deno.test("work that names a successor that cannot lead learns of it", async () => {
  await using scene = await working("default");
  await scene.member.lead(() => assertRejects(() => scene.member.resign({ to: "nobody" }), HandOverError));
  assertEquals([scene.first.aborted, scene.job.leads()], [undefined, true]);
});

Deno.test("no work begins while the lead is on its way to a named successor", async () => {
  const fake = new FakeDemocracy();
  await fake.addPeer("next");
  await fake.elect();
  let began = false;
  fake.lead(() => began = true).catch(() => {});
  await fake.resign({ to: "next" });
  assertEquals([began, fake.leader().id], [false, "next"]);
  await fake.close();
});

Deno.test("the last voter of a quorum stays, although it closes, for a leader whose work is still ending", async () => {
  await using scene = await working("default", { windDown: 1800, options: { patience: 5000 } });
  let reason;
  scene.member.on("resigned", (event) => reason = event.reason);
  const closed = scene.member.close({ graceful: true });
  for (const member of scene.members.slice(1)) await member.close({ graceful: true });
  await closed;
  assertEquals(reason, "closed");
});

Deno.test("a member that is eligible again before its work has ended does not stand aside", async () => {
  await using scene = await working("named", { only: [0] });
  void scene.member.update({ eligible: false });
  void scene.member.update({ eligible: true });
  assertLess((await scene.next()).began - scene.first.ended, 2 * INTERVAL);
});

Deno.test("a member whose work is stuck does not get the lead back until that work has ended", async () => {
  await using scene = await working("named", { windDown: 20 * TIMEOUT });
  void scene.job.election.resign();
  const next = await scene.next();
  await scene.network.advance(15 * TIMEOUT);
  assertEquals(next.aborted, undefined);
  await scene.network.until(scene.job.leads, { within: 10 * TIMEOUT });
});

Deno.test("preemption waits for the work", async () => {
  await using scene = await working("default", { options: { preempt: true } });
  await scene.members[2].update({ weight: 100 });
  assertFollows(scene.first, await scene.next());
});

Deno.test("rebalancing waits for the work of a named election", async () => {
  await using all = await working("named");
  const best = all.first.index;
  await using scene = await working("named", { only: [0, 1, 2].filter((index) => index !== best) });
  scene.enter(best);
  assertFollows(scene.first, await scene.next());
});

Deno.test("rebalancing waits for the work of a shard election", async () => {
  await using scene = await working("shard", { only: [0] });
  // Of these two shards, "job" is the one that moves.
  const other = scene.member.spread(["other"], { start() {} });
  await scene.network.until(() => other.owned().length === 1);
  scene.members[1].spread(["other"], { start() {} });
  scene.enter(1);
  assertFollows(scene.first, await scene.next());
});

Deno.test("isLeader() is false at once, and the member says what it waits for", async () => {
  await using scene = await working("default");
  void scene.member.resign();
  assertEquals([scene.member.isLeader(), scene.member.token], [false, null]);
  assertMatch(scene.member.quorum().why, /waits for its work to end/);
});

Deno.test("close hands over each lead when its own work has ended, and ends the waits at once", async () => {
  await using scene = await working("default", { windDown: 900 });
  const { network, members, member } = scene;
  const others = members.map((each) => each.election("other", { rank: "weight" }));
  await network.until(() => others[0].isLeader());
  const waiting = member.election("never", { settle: 60_000 }).lead(() => {}).catch((error) => [error, network.now]);
  const began = network.now;
  void member.close();
  let moved;
  others[1].once("elected", () => moved = network.now);
  await scene.next();
  const [error, rejected] = await waiting;
  assert(error instanceof ClosedError);
  assertLess(Math.max(moved, rejected) - began, AT_ONCE);
});

Deno.test("a successor that cannot lead leaves the work running", async () => {
  for (const kind of ["default", "named"]) {
    await using scene = await working(kind);
    await assertRejects(() => scene.job.election.resign({ to: "nobody" }), HandOverError);
    await scene.network.advance(TIMEOUT);
    assertEquals([scene.first.aborted, scene.job.leads()], [undefined, true]);
  }
});

Deno.test("a successor that goes away while the work ends is replaced", async () => {
  await using scene = await working("default");
  const resigned = scene.member.resign({ to: "member-2" });
  await scene.network.advance(INTERVAL / 2);
  await scene.members[2].update({ eligible: false });
  await resigned;
  assertEquals((await scene.next()).index, 1);
});

Deno.test("a successor is still heeded if the member closes right after naming it", async () => {
  await using scene = await working("default");
  void scene.member.resign({ to: "member-2" });
  await scene.member.close();
  assertEquals((await scene.next()).index, 2);
});

Deno.test("an election that is entered again during its withdrawal waits for the old work", async () => {
  await using scene = await working("named", { only: [0] });
  void scene.job.leave();
  scene.enter(0);
  assertGreaterOrEqual((await scene.next()).began, scene.first.ended);
});

Deno.test("a failure of one work waits for the other", async () => {
  await using scene = await working("default");
  await assertRejects(() => scene.member.lead(() => Promise.reject(new Error("broken"))), Error, "broken");
  assertFollows(scene.first, await scene.next());
});

Deno.test("an election's own patience prevails over the member's", async () => {
  for (const kind of ["named", "shard"]) {
    await using network = memoryNetwork();
    const [member] = network.cluster(1, { patience: 60_000 });
    const job = serve(kind, member, () => new Promise(() => {}), { patience: 300 });
    await network.until(job.leads);
    await network.advance(1);
    const began = network.now;
    await job.leave();
    assertEquals(network.now - began, 300);
  }
});

Deno.test("a fake waits for work, and not for good", async () => {
  const [fake, steps] = [new FakeDemocracy({ patience: 20, logger: collecting([]) }), []];
  void fake.whileLeading(() => new Promise(() => {}));
  void fake.whileLeading(({ signal }) => aborted(signal).then(() => steps.push("work")));
  fake.on("resigned", () => steps.push("resigned"));
  await fake.elect();
  await fake.close();
  assertEquals(steps, ["work", "resigned"]);
});
