/** The voters' seats follow the work where no datagram passes. In virtual time. */

import { assert, assertEquals, assertLessOrEqual, assertMatch } from "@std/assert";
import { leaderMiddleware } from "../../../src/http/mod.ts";
import { runOnce, schedule } from "../../../src/jobs/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const nothing = () => {};
const loop = (election) => void election.whileLeading(nothing).catch(nothing);
const job = (member) => void schedule(member, "rates", "* * * * *", nothing);
/** What a member can have that counts. */
const STAKES = {
  "a loop": loop,
  "a task": (member) => void member.lead(({ signal }) => new Promise((end) => signal.onabort = end)).catch(nothing),
  "routes": leaderMiddleware,
  "a named loop": (member) => loop(member.election("mail")),
  "shards": (member) => void member.spread(["a", "b"], { start: nothing }),
};
const NO_UDP = { loss: 1, discovery: false };

/** Starts a member that only reaches the witness. Its `warnings` are its own. */
function outsider(scene, program, options = {}) {
  const warnings = [];
  const member = scene.start({ logger: collecting(warnings), ...options });
  scene.network.partition([member]);
  program(member);
  return { member, warnings };
}

/** Voters that hear each other, and each run `program`. */
async function voters(size, program, options = {}) {
  const scene = await settled(size, { discovery: false, adaptiveOutage: true, ...options });
  scene.members().forEach((member) => program(member));
  await scene.run(5 * TIMEOUT);
  scene.vacancy();
  return scene;
}

/** Throws unless the leader keeps its token for this long. */
async function assertStays(scene, ms) {
  const leader = scene.leader();
  const { token } = leader;
  await scene.run(ms);
  assertEquals([scene.leader()?.id, leader.token], [leader.id, token]);
}

for (const [what, program] of Object.entries(STAKES)) {
  Deno.test(`a member with ${what} gets the seats from voters with only jobs, and keeps them`, async () => {
    await using scene = await voters(3, job);
    const { member } = outsider(scene, program);
    await scene.until(() => member.isLeader(), 20_000);
    await assertStays(scene, 30_000);
  });

  Deno.test(`voters of which one has ${what} keep the seats from a worker`, async () => {
    await using scene = await voters(3, nothing);
    program(scene.followers()[0]);
    await scene.run(5 * TIMEOUT);
    outsider(scene, (member) => (loop(member), leaderMiddleware(member)));
    await assertStays(scene, 30_000);
  });
}

Deno.test("a member with only jobs, or one that is not eligible, asks for no seats", async () => {
  await using scene = await voters(1, nothing);
  outsider(scene, job);
  outsider(scene, loop, { eligible: false });
  await assertStays(scene, 60_000);
});

for (const size of [1, 3]) {
  Deno.test(`a job's run goes on while ${size} voters give their seats away`, async () => {
    await using scene = await voters(size, nothing);
    const outcomes = [];
    const migrate = ({ signal }) => scene.network.sleep(40_000).then(() => void outcomes.push(signal.aborted));
    for (const member of scene.members()) runOnce(member, "migration", migrate).catch(nothing);
    await scene.run(3000);
    const { member } = outsider(scene, loop);
    await scene.run(60_000);
    assertEquals([member.isLeader(), outcomes], [true, [false]]);
  });
}

const FENCED = { fencing: { mint: ({ term }) => term } };

Deno.test("with fencing, a job needs its lead: it gets the seats, and keeps them from a worker, which warns", async () => {
  await using scene = await voters(1, nothing, FENCED);
  const { member } = outsider(scene, job);
  await scene.until(() => member.isLeader(), 20_000);
  const { warnings } = outsider(scene, loop);
  await assertStays(scene, 30_000);
  assert(warnings.some((text) => text.includes("runs nowhere")));
});

for (const [what, program] of Object.entries({ "a running task": STAKES["a task"], "a fenced job": job })) {
  Deno.test(`${what} keeps the seats, also if its member cannot reach the store`, async () => {
    await using scene = await voters(3, nothing, FENCED);
    let hasStore = true;
    const member = scene.start({ witness: scene.through(() => hasStore) });
    program(member);
    await scene.run(10_000);
    hasStore = false;
    outsider(scene, loop);
    await assertStays(scene, 40_000);
  });
}

Deno.test("a task that has returned gives way to a loop, but not to a task", async () => {
  await using scene = await voters(1, nothing);
  await scene.leader().lead(nothing);
  const script = outsider(scene, STAKES["a task"]);
  await assertStays(scene, 30_000);
  await scene.close([script.member]);
  const { member } = outsider(scene, loop);
  await scene.until(() => member.isLeader(), 25_000);
});

Deno.test("routes keep the seats beside a task that has returned", async () => {
  await using scene = await voters(1, leaderMiddleware);
  await scene.leader().lead(nothing);
  outsider(scene, loop);
  await assertStays(scene, 40_000);
});

for (const [size, age] of [[1, 0], [3, 150_000]]) {
  Deno.test(`a waiter that closes gets no seats from ${size} voters`, async () => {
    await using scene = await voters(size, nothing, age === 0 ? { outage: 60_000 } : {});
    await scene.run(age);
    const { member } = outsider(scene, loop);
    while ((await scene.record()).waiter === undefined) await scene.run(100);
    await scene.close([member]);
    await assertStays(scene, 60_000);
  });
}

Deno.test("a console that is not eligible gives the seats away, although it has imported the work", async () => {
  await using scene = fleet(NO_UDP);
  loop(scene.start({ eligible: false }));
  await scene.run(5 * TIMEOUT);
  loop(scene.start());
  await scene.until(scene.leader, 20_000);
});

Deno.test("the idle leader hands over, and each side says what happens", async () => {
  await using scene = await voters(3, job);
  const reasons = [];
  scene.leader().on("resigned", ({ reason }) => reasons.push(reason));
  const { member, warnings } = outsider(scene, loop);
  await scene.until(() => reasons.length > 0);
  const [before, waits] = [warnings.length, new Set()];
  await scene.until(() => (waits.add(member.quorum().witness.waitsFor), member.isLeader()));
  await scene.run(30_000);
  assertEquals([reasons, warnings.slice(before)], [["outweighed"], []]);
  assertEquals([...waits].filter((wait) => wait !== null && wait !== "unreachable" && wait !== "moving"), []);
  assert(scene.warnings.some((text) => text.includes(`${member.source} becomes the only voter`)));
  assertEquals(scene.warnings.filter((text) => !/becomes the only voter|cannot reach the voters/u.test(text)), []);
});

Deno.test("the new voter's seat has its place, so that its restart needs no wait", async () => {
  await using scene = await voters(1, nothing, NO_UDP);
  const seats = [];
  const relay = scene.through(() => true, "machine");
  const swap = scene.witness.swap.bind(scene.witness);
  scene.witness.swap = (key, expected, next, ...rest) => {
    seats.push(...(JSON.parse(next).sets ?? []).flatMap((set) => set.voters));
    return swap(key, expected, next, ...rest);
  };
  const { member } = outsider(scene, loop, { witness: relay });
  await scene.until(() => member.isLeader(), 20_000);
  assertMatch(seats.find(({ address }) => address === member.source).place, /^[0-9a-f]{16}$/u);
});

Deno.test("a worker gets its turn among many members that write notices", async () => {
  for (let seed = 1; seed <= 3; seed++) {
    await using scene = await voters(1, nothing, { ...NO_UDP, seed });
    scene.add(10);
    await scene.run(20_000);
    const { member } = outsider(scene, loop);
    await scene.until(() => member.isLeader(), 20_000);
  }
});

for (const [outage, wait] of [[undefined, 120_000], [30_000, 30_000], [600_000, 120_000]]) {
  Deno.test(`with an outage of ${outage}, voters wait ${wait} ms for their own worker to return`, async () => {
    await using scene = await voters(3, nothing, { outage });
    const own = scene.start();
    loop(own);
    const { member } = (await scene.until(() => own.isLeader()), outsider(scene, loop));
    await scene.run(20_000);
    await scene.close([own]);
    await scene.until(scene.leader);
    await assertStays(scene, wait - 3 * TIMEOUT);
    await scene.until(() => member.isLeader(), Math.max(60_000, outage ?? 0));
  });
}

Deno.test("a worker that backs off still keeps the seats, although its peers do not see its stake", async () => {
  await using scene = await voters(3, nothing, { outage: 15_000 });
  scene.followers()[0].whileLeading(() => Promise.reject(new Error("broken")), {
    backoff: { first: 200_000, longest: 200_000 },
  }).catch(
    nothing,
  );
  await scene.run(10_000);
  outsider(scene, loop);
  await assertStays(scene, 60_000);
});

Deno.test("a process that fails soon after each start never takes the seats", async () => {
  await using scene = await voters(3, nothing);
  for (let round = 0; round < 6; round++) {
    const { member } = outsider(scene, loop);
    await scene.run(8000);
    await scene.kill([member]);
  }
  assertEquals(scene.vacancy(), 0);
});

Deno.test("the voters take the seats back from a waiter that has died", async () => {
  await using scene = await voters(3, nothing);
  const { member } = outsider(scene, loop);
  await scene.until(() => scene.leader() === undefined);
  await scene.kill([member]);
  await scene.until(scene.leader, 25_000);
});

Deno.test("routes keep the seats from a worker, and both sides say that its work runs nowhere", async () => {
  await using scene = await voters(1, leaderMiddleware, NO_UDP);
  for (const member of scene.add(3)) leaderMiddleware(member);
  await scene.run(30_000);
  const { member, warnings } = outsider(scene, loop);
  await assertStays(scene, 30_000);
  const said = (lines) => lines.filter((text) => text.includes("runs nowhere"));
  assertMatch(said(warnings).join(), /^This member's work runs nowhere.*another "cluster".*stop all members/u);
  assertMatch(said(scene.warnings).join(), new RegExp(`^The work of the member at ${member.source} runs nowhere`, "u"));
  await assertStays(scene, 150_000);
  assertEquals([said(warnings).length, said(scene.warnings).length], [1, 1]);
});

for (const [what, program] of Object.entries({ workers: loop, "web replicas": leaderMiddleware })) {
  Deno.test(`${what} that stand by for each other do not warn of that, and write no more than idle members`, async () => {
    const writes = [];
    for (const each of [nothing, program]) {
      await using scene = await voters(1, each, NO_UDP);
      scene.add(5).forEach((member) => each(member));
      await scene.run(60_000);
      const before = (await scene.record()).version;
      await assertStays(scene, 150_000);
      writes.push((await scene.record()).version - before);
      assertEquals(scene.warnings.filter((text) => /runs nowhere|only voter/u.test(text)), []);
    }
    assertLessOrEqual(writes[1], writes[0]);
  });
}
