/**
 * Plays a random history of pauses, failures, deploys and outages of the store in virtual time, and writes down what
 * really happened beside what the members logged. `audit.ts` compares the two. Times are in ms since the Unix epoch.
 */

import { sleep } from "../../../src/base/waits.ts";
import { nextRandom } from "../../../src/core/util/random.ts";
import { jobHostOf } from "../../../src/host/job_host.ts";
import { jobAdmin, schedule } from "../../../src/jobs/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { fleet } from "../../protocol/witness/fleet.ts";
import { SECOND } from "../scene.ts";

const EPOCH = Date.UTC(2100, 0);
const MINUTE = 60 * SECOND;
/** More schedules fire less often, so that each history takes about as long to play. Periods are in seconds. */
const SIZES = [
  { count: 1, periods: [1], events: 12, longPause: 25 * MINUTE },
  { count: 3, periods: [1, 5, 20], events: 12, longPause: 20 * MINUTE },
  { count: 20, periods: [10, 20, 60], events: 10, longPause: 3 * MINUTE },
  { count: 120, periods: [30, 60], events: 6, longPause: MINUTE },
  { count: 200, periods: [30, 60], events: 6, longPause: MINUTE },
];
const CATCH_UPS = ["all", "last", "none"];

/** The seeds take turns in the number of schedules, and in the `catchUp` of the first schedule. */
export async function play(seed) {
  const random = { word: seed };
  const between = (least, most) => Math.floor(least + (most - least) * nextRandom(random));
  const pick = (list) => list[between(0, list.length)];
  const size = SIZES[seed % SIZES.length];
  await using scene = fleet({ seed, discovery: false, interval: SECOND, timeout: 3 * SECOND });
  const { network } = scene;
  const now = () => EPOCH + network.now;
  const store = scene.witness.jobs = network.witness();
  const healthy = { away: false, delay: pick([1, 5, 20]) };
  store.set(healthy);
  const stores = pick([[store], [store, scene.witness]]);

  /** `lives` are the members' times, and `troubles` the times in which the cluster could miss a firing. */
  const ledger = { jobs: [], lives: [], outages: [], troubles: [], story: [], end: 0 };
  for (let index = 0; index < size.count; index++) {
    const period = pick(size.periods) * SECOND;
    const options = {
      catchUp: CATCH_UPS[(seed + index) % CATCH_UPS.length],
      retries: pick([0, 2, 1000]),
      jitter: pick([0, 0, period / 2]),
      onError() {},
    };
    const name = `tenant-report-${index}`;
    ledger.jobs.push({ name, period, options, isDown: false, takes: 0, runs: [], pauses: [], lines: [] });
  }
  const jobs = new Map(ledger.jobs.map((job) => [job.name, job]));
  const note = (text, fields) => jobs.get(fields?.job)?.lines.push({ text, loggedAt: now(), ...fields });
  const logger = { debug() {}, info: note, warn: note, error: note };

  function start() {
    const member = scene.start({ logger });
    ledger.lives.push({ member, from: now(), to: Infinity });
    for (const job of ledger.jobs) {
      const work = async ({ at, signal }) => {
        const run = { at: +at, from: now(), to: Infinity, hasSucceeded: false };
        job.runs.push(run);
        const takes = job.takes;
        job.takes = 0;
        try {
          if (takes > 0) await sleep(takes, signal, jobHostOf(member).clock);
          if (job.isDown) throw new Error("down");
          run.hasSucceeded = !signal.aborted;
        } finally {
          run.to = now();
        }
      };
      schedule(member, job.name, `@every ${job.period / SECOND}s`, work, job.options);
    }
  }

  async function close(members) {
    for (const life of ledger.lives) if (members.includes(life.member)) life.to = now();
    await scene.close(members);
  }

  /** Notes the time that `act` takes in each of these lists. */
  async function during(lists, act) {
    const span = { from: now(), to: Infinity };
    for (const list of lists) list.push(span);
    await act();
    span.to = now();
  }

  // This operator reaches only the jobs' store, as the manual's script does. Unlike a script, it has the virtual clock.
  const witness = Object.assign(network.witness(), { jobs: store });
  const outsider = network.join({ cluster: "billing", source: "10.1.0.1:7000", witness, logger: quiet });

  /** A pause is certain from `since` until `until`, and possible from `from` until `to`. */
  async function command(verb, chosen) {
    const admin = jobAdmin(pick([outsider, outsider, pick(scene.members())]));
    let isOver = false;
    const all = (async () => {
      for (const { name, pauses } of chosen) {
        const isPaused = pauses.at(-1)?.to === Infinity;
        if (isPaused === (verb === "pause")) continue;
        if (isPaused) pauses.at(-1).until = now();
        else pauses.push({ from: now(), since: Infinity, until: Infinity, to: Infinity });
        await admin[verb](name);
        pauses.at(-1)[isPaused ? "to" : "since"] = now();
      }
    })().finally(() => isOver = true);
    await scene.until(() => isOver);
    await all;
  }

  const some = () => pick([ledger.jobs, [pick(ledger.jobs)], ledger.jobs.filter(() => nextRandom(random) < 0.5)]);
  const aWhile = () => scene.run(pick([between(0, 5 * SECOND), between(5 * SECOND, 70 * SECOND)]));
  const setDown = (chosen, isDown) => chosen.forEach((job) => job.isDown = isDown);
  const deploy = () =>
    during([ledger.troubles], async () => {
      for (const member of scene.members()) {
        start();
        await scene.run(between(0, 5 * SECOND));
        await close([member]);
      }
    });
  const outage = (meanwhile) =>
    during([ledger.troubles, ledger.outages], async () => {
      // A store either refuses calls, or answers so late that a write which has timed out is stored all the same.
      const fault = pick([{ away: true }, { delay: between(SECOND, 20 * SECOND) }]);
      for (const each of stores) each.set(fault);
      await meanwhile();
      for (const each of stores) each.set(healthy);
      await scene.run(fault.delay ?? 0);
    });
  const events = {
    pause: () => command("pause", some()),
    resume: () => command("resume", some()),
    fail: () => setDown(some(), true),
    recover: () => setDown(some(), false),
    overrun: () => some().forEach((job) => job.takes = between(0, 3 * job.period + 15 * SECOND)),
    async maintain() {
      const chosen = some();
      await command("pause", chosen);
      await scene.run(between(0.7 * size.longPause, size.longPause));
      setDown(chosen, false);
      await command("resume", chosen);
    },
    deploy,
    restart: () =>
      during([ledger.troubles], async () => {
        const { length } = scene.members();
        await close(scene.members());
        await aWhile();
        for (let count = 0; count < length; count++) start();
      }),
    outage: () => outage(aWhile),
    deployInOutage: () => outage(async () => (await aWhile(), await deploy(), await aWhile())),
  };

  await during([ledger.troubles], async () => {
    for (let count = between(1, 4); count > 0; count--) start();
    await scene.run(20 * SECOND);
  });
  for (let count = 0; count < size.events; count++) {
    const name = pick(Object.keys(events));
    ledger.story.push(`${new Date(now()).toISOString().slice(11, 19)} ${name}`);
    await events[name]();
    await aWhile();
  }
  setDown(ledger.jobs, false);
  await command("resume", ledger.jobs);
  await scene.run(30 * SECOND);
  ledger.end = now();
  const isSettled = ({ runs }) => runs.at(-1)?.at > ledger.end && runs.at(-1).hasSucceeded;
  for (let waited = 0; waited < 10 * MINUTE && !ledger.jobs.every(isSettled); waited += 10 * SECOND) {
    await scene.run(10 * SECOND);
  }
  return ledger;
}
