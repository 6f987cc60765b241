/** The lead goes where the work is: what each kind of program has, and what follows. In virtual time. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { HandOverError } from "../../mod.ts";
import { STAKE } from "../../src/core/message/stake.ts";
import { leaderMiddleware } from "../../src/http/mod.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { PrometheusText } from "../../src/metrics/prometheus.ts";
import { Sidecar } from "../../src/sidecar/sidecar.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { withHidden } from "../../src/options/hidden_options.ts";
import { quiet } from "../../support/harness/members.ts";

const nothing = () => {};
const aborted = ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve));
const loop = (election) => void election.whileLeading(aborted);
const both = (election) => (loop(election), leaderMiddleware(election));
const task = (election) => void election.lead(aborted).catch(nothing);

/** Three members, of which the first is the heaviest and leads. `name` is the election, which ranks by weight. */
async function trio(name?, options?, terms?) {
  const network = memoryNetwork();
  const members = network.cluster(3, options);
  const elections = members.map((each) =>
    name === undefined ? each : each.election(name, { rank: "weight", ...terms })
  );
  await network.advance(5000);
  assert(elections[0].isLeader());
  return {
    network,
    members,
    elections,
    /** Lets time pass, and returns the index of the leader. */
    leaderAfter: (ms) => network.advance(ms).then(() => elections.findIndex((each) => each.isLeader())),
    [Symbol.asyncDispose]: () => network.close(),
  };
}

/** What the leader does, what the lightest member does, and whether that member gets the lead. */
const PAIRS = {
  "a loop takes the lead from nothing": [nothing, loop, true],
  "a waiting lead() takes the lead from nothing": [nothing, (election) => void election.lead(nothing), true],
  "routes take the lead from nothing": [nothing, leaderMiddleware, true],
  "a loop takes the lead from routes": [leaderMiddleware, loop, true],
  "a loop takes the lead from listeners and reads": [
    (election) => {
      election.on("elected", nothing).once("elected", nothing).on("leader", nothing);
      return [election.isLeader(), election.token, election.remaining(), election.leader(), election.share()];
    },
    loop,
    true,
  ],
  "a loop leaves the lead to an empty loop": [(election) => void election.whileLeading(nothing), loop, false],
  "a loop takes the lead from a lead() that has returned": [(election) => election.lead(nothing), loop, true],
  "routes leave the lead to a lead() that has returned": [
    (election) => election.lead(nothing),
    leaderMiddleware,
    false,
  ],
  "a task leaves the lead to a lead() that has returned": [(election) => election.lead(nothing), task, false],
  "a loop with routes leaves the lead to a lead() that runs": [task, both, false],
  "a loop with routes takes the lead from a loop": [loop, both, true],
  "a loop with routes leaves the lead to another": [both, both, false],
  "a task takes the lead from routes": [leaderMiddleware, task, true],
  "a task leaves the lead to a loop": [loop, task, false],
  "routes leave the lead to routes": [leaderMiddleware, leaderMiddleware, false],
  "routes leave the lead to a loop": [loop, leaderMiddleware, false],
  "a listener leaves the lead to nothing": [nothing, (election) => election.once("elected", nothing), false],
};

for (const name of [undefined, "outbox"]) {
  const kind = name ?? "default";
  for (const [what, [leaders, lightest, moves]] of Object.entries(PAIRS)) {
    Deno.test(`${kind}: ${what}`, async () => {
      await using scene = await trio(name, { preempt: true });
      leaders(scene.elections[0]);
      lightest(scene.elections[2]);
      assertEquals(await scene.leaderAfter(2000), moves ? 2 : 0);
      const { token } = scene.elections[moves ? 2 : 0];
      await scene.network.advance(4000);
      assertEquals(scene.elections[moves ? 2 : 0].token, token, "neither preempt nor rebalancing may undo that");
    });
  }

  Deno.test(`${kind}: a leader that closes names a member with work, whatever the weights`, async () => {
    await using scene = await trio(name);
    for (const index of [0, 2]) loop(scene.elections[index]);
    await scene.network.advance(1000);
    await scene.members[0].close();
    assertEquals(await scene.leaderAfter(20), 2);
  });

  Deno.test(`${kind}: a member without work leads while the only worker stands aside`, async () => {
    await using scene = await trio(name);
    loop(scene.elections[0]);
    await scene.network.advance(1000);
    await scene.elections[0].resign();
    assertEquals([await scene.leaderAfter(20), await scene.leaderAfter(3000)], [1, 0]);
  });

  Deno.test(`${kind}: a lead() counts until the lead that it has won ends`, async () => {
    await using scene = await trio(name, {}, { rebalance: false });
    void scene.elections[2].lead(nothing);
    assertEquals(await scene.leaderAfter(3000), 2);
    leaderMiddleware(scene.elections[1]);
    assertEquals(await scene.leaderAfter(5000), 2);
    await scene.elections[2].resign();
    await scene.network.advance(3000);
    await assertRejects(() => scene.elections[1].resign({ to: "member-2" }), HandOverError, "more work or routes");
  });

  Deno.test(`${kind}: a loop keeps the lead beside a heavier member that waits in lead()`, async () => {
    await using scene = await trio(name);
    loop(scene.elections[2]);
    assertEquals(await scene.leaderAfter(3000), 2);
    task(scene.elections[0]);
    assertEquals(await scene.leaderAfter(20_000), 2);
  });

  Deno.test(`${kind}: a waiting lead() can be handed the lead, and a loop gets it back after the task`, async () => {
    await using scene = await trio(name, {}, { rebalance: false });
    const done = Promise.withResolvers();
    loop(scene.elections[0]);
    void scene.elections[2].lead(() => done.promise);
    await scene.network.advance(1000);
    await scene.elections[0].resign({ to: "member-2" });
    assertEquals(await scene.leaderAfter(20_000), 2);
    done.resolve();
    assertEquals(await scene.leaderAfter(3000), 0);
  });

  for (const [what, program] of Object.entries({ "a loop": loop, "a loop with routes": both, "a task": task })) {
    Deno.test(`${kind}: after failed mints, ${what} yields to its like, and not to less`, async () => {
      let isAway = false;
      const mint = ({ id, term }) => isAway && id === "member-0" ? Promise.reject(new Error("away")) : term;
      await using scene = await trio(name, { fencing: { mint }, preempt: true, logger: quiet });
      const [worker, web, peer] = scene.elections;
      if (program !== task) leaderMiddleware(web);
      await worker.resign();
      isAway = true;
      program(worker);
      await scene.network.advance(100_000);
      isAway = false;
      await scene.network.until(() => worker.isLeader(), { within: 35_000 });

      isAway = true;
      await worker.resign();
      program(worker);
      await scene.network.advance(60_000);
      program(peer);
      await scene.network.until(() => peer.isLeader(), { within: 5000 });
      isAway = false;
      const { token } = peer;
      await scene.network.advance(40_000);
      assertEquals(peer.token, token, "neither its weight nor its rank may take the lead back yet");
    });
  }

  Deno.test(`${kind}: a worker whose mint hangs seldom takes the lead from routes`, async () => {
    const mint = ({ id, term }) => id === "member-2" ? new Promise(nothing) : term;
    await using scene = await trio(name, { fencing: { mint }, logger: quiet });
    leaderMiddleware(scene.elections[0]);
    both(scene.elections[2]);
    let served = 0;
    for (let second = 0; second < 200; second++) served += Number(await scene.leaderAfter(1000) === 0);
    assert(served >= 175, `${served} of 200 s`);
  });

  Deno.test(`${kind}: a lead() that is called while leading makes nobody yield`, async () => {
    await using scene = await trio(name);
    void scene.elections[0].lead(aborted);
    await scene.network.advance(1000);
    await scene.elections[0].resign({ to: "member-2" });
    assertEquals(await scene.leaderAfter(20), 2);
  });

  Deno.test(`${kind}: a worker that gives the lead up after each short task never waits long for the next`, async () => {
    await using scene = await trio(name);
    for (let task = 0; task < 6; task++) {
      let hasRun = false;
      void scene.elections[2].lead(() => hasRun = true).then(() => scene.elections[2].resign());
      await scene.network.advance(3000);
      assert(hasRun, `task ${task}`);
      await scene.network.advance(2000);
    }
  });

  Deno.test(`${kind}: nobody yields to a worker that is not eligible`, async () => {
    await using scene = await trio(name);
    await scene.members[2].update({ eligible: false });
    loop(scene.elections[2]);
    await scene.network.advance(3000);
    await scene.elections[0].resign({ to: "member-1" });
    assertEquals(await scene.leaderAfter(3000), 1);
    await scene.members[2].update({ eligible: true });
    assertEquals(await scene.leaderAfter(3000), 2);
  });
}

Deno.test("a member that yields stays eligible to its peers, and causes no event", async () => {
  await using scene = await trio();
  const updates = [];
  for (const member of scene.members) member.on("updated", (update) => updates.push(update));
  loop(scene.members[2]);
  assertEquals(await scene.leaderAfter(3000), 2);
  const eligible = scene.members.flatMap((member) => Object.values(member.nodes()).map((node) => node.eligible));
  assertEquals([eligible, updates], [Array(9).fill(true), []]);
});

Deno.test("a lead() that is called once a hand-over has begun has to wait, and so is work", async () => {
  await using scene = await trio();
  const [first] = scene.members;
  void first.resign({ to: "member-1" });
  void first.lead(nothing);
  assertEquals([await scene.leaderAfter(1000), await scene.leaderAfter(3000)], [1, 0]);
});

Deno.test("a scrape of the metrics does not change who leads", async () => {
  await using scene = await trio();
  const metrics = new PrometheusText(scene.members[0]);
  metrics.render();
  loop(scene.members[2]);
  assertEquals(await scene.leaderAfter(2000), 2);
  metrics.stop();
});

Deno.test("a member that only enters a shard's election leaves the shard to those that run it", async () => {
  await using scene = await trio("s0");
  await scene.elections[2].withdraw();
  const shards = scene.members[2].spread(["s0"], { start: nothing });
  await scene.network.advance(3000);
  assertEquals(shards.owned(), ["s0"]);
});

Deno.test("a member that only enters a job's election leaves it to those that run the job", async () => {
  await using network = memoryNetwork();
  const [watcher, runner] = network.cluster(3);
  const election = watcher.election("job:report");
  await network.until(() => election.isLeader());
  let runs = 0;
  schedule(runner, "report", "* * * * * *", () => void runs++, { store: network.witness() });
  await network.advance(3000);
  assertEquals([election.leader().id, runs > 0], [runner.id, true]);
});

/** The options of the leader and of the lightest member, what the latter does, and whether it gets the lead. */
const service = withHidden({}, { observeLead: () => ({ review: nothing, stop: nothing }) });
const STARTS = {
  "leaderService takes the lead from nothing": [{}, service, nothing, true],
  "a loop takes the lead from leaderService": [service, {}, loop, true],
  "nothing takes the lead from exec --election": [withHidden({}, { stake: STAKE.otherWork }), {}, nothing, true],
  "a loop leaves the lead to exec": [withHidden({}, { stake: STAKE.loop }), {}, loop, false],
  "a loop with routes takes the lead from exec": [withHidden({}, { stake: STAKE.loop }), {}, both, true],
  "a loop with routes leaves the lead to a sidecar with a url": [
    withHidden({ metadata: { url: "http://127.0.0.1:1" } }, { stake: STAKE.loop }),
    {},
    both,
    false,
  ],
  "the loop by which join serves HTTP takes no lead": [{}, withHidden({}, { stake: STAKE.nothing }), loop, false],
};
for (const [what, [leaders, lightest, program, moves]] of Object.entries(STARTS)) {
  Deno.test(what, async () => {
    await using network = memoryNetwork();
    const members = network.cluster(
      3,
      (index) => [leaders, { eligible: false }, { ...lightest, eligible: false }][index],
    );
    await network.until(() => members[0].isLeader());
    program(members[2]);
    await members[2].update({ eligible: true });
    await network.advance(3000);
    assert(members[moves ? 2 : 0].isLeader());
  });
}

Deno.test("a sidecar has work in the named elections that it was started for", async () => {
  await using scene = await trio("outbox");
  const waits = { settle: 0, hold: 0 };
  const sidecar = new Sidecar({
    democracy: scene.members[2],
    cluster: "shop",
    timeout: 1000,
    elections: ["outbox"],
    waits,
  });
  assertEquals(await scene.leaderAfter(3000), 2);
  sidecar.stop();
});
