/**
 * One program runs jobs, shards, named elections and routes through random deploys, cordons, resignations and crashes.
 * A watcher without work stands in all its elections.
 * To replay a seed, add `--filter "seed 3:"`. To try others, change `SEEDS`.
 */

import { assert, assertEquals } from "@std/assert";
import { SYSTEM_CLOCK } from "../../../src/base/clock.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { VIRTUAL_EPOCH } from "../../../src/testing/virtual_clock.ts";
import { Fleet } from "./fleet.ts";
import { ELECTIONS, migrationsOf, ROUTES, SCHEDULES, SHARDS } from "./program.ts";

const SEEDS = [1, 2, 3, 4, 5, 6];
const STEPS = ["deployOne", "deployAll", "cordon", "cordon", "resign", "resign", "crash"];
const ROUNDS = 3;
/** The ms that the work gets to settle. A firing waits 30 s after its second crash, and later ones must catch up. */
const CALM = 60_000;
/** The ms in which a run's outcome reaches the store. A crash in that time repeats a run that has completed. */
const RECORDING = 20;

/** The router waits on the system clock. Moving that to the network's time makes a seed repeat exactly. */
function holdRequestsIn(network) {
  const { now, after } = SYSTEM_CLOCK;
  Object.assign(SYSTEM_CLOCK, {
    now: () => network.now,
    after(ms, run) {
      let isCancelled = false;
      void network.sleep(ms).then(() => isCancelled || run());
      return () => isCancelled = true;
    },
  });
  return { [Symbol.dispose]: () => Object.assign(SYSTEM_CLOCK, { now, after }) };
}

/** Takes all steps in a random order, `ROUNDS` times. One in three begins while those before it are still running. */
async function disturb(fleet) {
  const begun = [];
  for (let round = 0; round < ROUNDS; round++) {
    for (const left = [...STEPS]; left.length > 0;) {
      if (fleet.between(1, 3) > 1) await Promise.all(begun).then(() => fleet.pause(0, 3000));
      await fleet.pause(0, 500);
      const [step] = left.splice(fleet.between(0, left.length - 1), 1);
      begun.push(fleet[step]());
    }
  }
  await Promise.all(begun);
}

/** Lets time pass until a promise settles, and calls `tick` every 100 ms. */
async function during(network, promise, tick = () => {}) {
  let isOver = false;
  promise.catch(() => {}).then(() => isOver = true);
  for (const end = network.now + 600_000; !isOver; await network.advance(100)) {
    assert(network.now < end, "A step or a request has not ended in ten minutes");
    tick();
  }
  return promise;
}

/** Asserts that a `runOnce` or a firing completed in its last run, and that a crash explains each run before that. */
function assertRanOnce(ledger, name, at) {
  const label = at === undefined ? name : `The firing of ${name} at ${at - VIRTUAL_EPOCH} ms`;
  const runs = ledger.runs(name, at);
  assert(runs.at(-1)?.isComplete, `${label} has not completed, after ${runs.length} runs`);
  for (const { replica, endedAt } of runs.slice(0, -1)) {
    assert(replica.crashedAt <= endedAt + RECORDING, `${label} ran again after ${replica.id} at ${endedAt} ms`);
  }
}

function assertJobsRanOnce(fleet, until) {
  for (const name of migrationsOf(fleet.release)) assertRanOnce(fleet.ledger, name);
  for (const { id, migrated, release } of fleet.live) assertEquals(migrated, release, `${id} waits for a migration`);
  for (const [name, seconds] of Object.entries(SCHEDULES)) {
    for (let ms = seconds * 1000; ms <= until; ms += seconds * 1000) {
      assertRanOnce(fleet.ledger, name, VIRTUAL_EPOCH + ms);
    }
  }
}

async function assertAllWorkRuns(network, fleet) {
  for (const [kind, names] of [["loop", ELECTIONS], ["shard", SHARDS]]) {
    for (const name of names) {
      const running = fleet.ledger.running(kind, name);
      assertEquals(running.length, 1, `The ${kind} ${name} must run on one replica`);
      assert(fleet.live.includes(running[0].replica), `The ${kind} ${name} runs on a replica that has left`);
      if (!ROUTES.includes(name)) continue;
      assertEquals(await during(network, fleet.request(name)), [running[0].replica.id], `Who answers for ${name}`);
    }
  }
}

/** Guards against a scenario that passes because little happens in it. */
function assertEventful({ works }) {
  const replicasWith = (kind, name) =>
    new Set(works.filter((work) => work.kind === kind && work.name === name).map(({ replica }) => replica)).size;
  const names = { loop: ELECTIONS, shard: SHARDS, job: Object.keys(SCHEDULES), request: ROUTES };
  for (const kind in names) {
    for (const name of names[kind]) assert(replicasWith(kind, name) > 1, `The ${kind}s of ${name} have never moved`);
  }
  const isLate = ({ name, at, begunAt }) => VIRTUAL_EPOCH + begunAt > at + SCHEDULES[name] * 1000;
  assert(works.some(isLate), "No missed firing was made up");
  const isCut = ({ replica, endedAt }) => replica.hasCrashed && endedAt === replica.crashedAt;
  assert(works.some(isCut), "No crash has cut any work");
}

for (const seed of SEEDS) {
  Deno.test(`seed ${seed}: no firing is lost or doubled, no work overlaps, and all work runs at the end`, async () => {
    await using network = memoryNetwork({ seed, delay: [1, 5] });
    using _ = holdRequestsIn(network);
    const fleet = new Fleet(network, seed);
    const requests = [];
    await during(network, disturb(fleet), () => requests.push(fleet.request(fleet.pick(ROUTES))));
    await during(network, Promise.all(requests));
    await network.advance(CALM);

    assertEquals(fleet.ledger.faults, []);
    assertJobsRanOnce(fleet, network.now - CALM / 3);
    await assertAllWorkRuns(network, fleet);
    assertEquals(fleet.ledger.faults, []);
    assertEventful(fleet.ledger);
  });
}
