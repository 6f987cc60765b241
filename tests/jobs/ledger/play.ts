/**
 * Plays a random history of pauses, failures, deploys and outages of the store in virtual time, and writes down what
 * really happened beside what the members logged. `audit.ts` compares the two. Times are in ms since the Unix epoch.
 */

import { sleep } from "../../../src/base/waits.ts";
import { nextRandom } from "../../../src/core/util/random.ts";
import { jobHostOf } from "../../../src/jobs/job_host.ts";
import { jobAdmin, schedule } from "../../../src/jobs/mod.ts";
import { fleet } from "../../protocol/witness/fleet.ts";
import { outsider, refusal, SECOND, through, watched } from "../scene.ts";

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

/** A service and its operator. The seeds take turns in the number of schedules, and in the first one's `catchUp`. */
class Service {
  /** `lives` are the members' times, and `troubles` the times in which the cluster could miss a firing. */
  ledger = { jobs: [], lives: [], outages: [], troubles: [], story: [], end: 0 };
  #random;
  #healthy;
  /** The stores that fail in an outage: that of the jobs, and perhaps the witness. */
  #stores;
  #isReadOnly = false;
  #outsider;

  constructor(seed) {
    this.#random = { word: seed };
    this.size = SIZES[seed % SIZES.length];
    const { network, witness } = this.scene = fleet({ seed, discovery: false, interval: SECOND, timeout: 3 * SECOND });
    const store = network.witness();
    witness.jobs = through({ jobs: store }, (call) => this.#isReadOnly && call === "swap" ? refusal() : undefined);
    this.#healthy = { away: false, delay: this.pick([1, 5, 20]) };
    store.set(this.#healthy);
    this.#stores = this.pick([[store], [store, witness]]);
    for (let index = 0; index < this.size.count; index++) {
      const period = this.pick(this.size.periods) * SECOND;
      const options = {
        catchUp: CATCH_UPS[(seed + index) % CATCH_UPS.length],
        retries: this.pick([0, 2, 1000]),
        jitter: this.pick([0, 0, period / 2]),
        onError() {},
      };
      const name = `tenant-report-${index}`;
      this.ledger.jobs.push({ name, period, options, isDown: false, takes: 0, runs: [], pauses: [], lines: [] });
    }
    this.#outsider = outsider({ network, jobs: store });
  }

  now = () => EPOCH + this.scene.network.now;
  between = (least, most) => Math.floor(least + (most - least) * nextRandom(this.#random));
  pick = (list) => list[this.between(0, list.length)];
  aWhile = () => this.scene.run(this.pick([this.between(0, 5 * SECOND), this.between(5 * SECOND, 70 * SECOND)]));

  someJobs() {
    const { jobs } = this.ledger;
    return this.pick([jobs, [this.pick(jobs)], jobs.filter(() => this.pick([true, false]))]);
  }

  start() {
    const jobs = new Map(this.ledger.jobs.map((job) => [job.name, job]));
    const note = (text, fields) => jobs.get(fields?.job)?.lines.push({ text, loggedAt: this.now(), ...fields });
    const member = this.scene.start({ logger: { debug() {}, info: note, warn: note, error: note } });
    this.ledger.lives.push({ member, from: this.now(), to: Infinity });
    for (const job of jobs.values()) {
      schedule(member, job.name, `@every ${job.period / SECOND}s`, (run) => this.#work(member, job, run), job.options);
    }
  }

  async #work(member, job, { at, signal }) {
    const run = { at: +at, from: this.now(), to: Infinity, hasSucceeded: false };
    job.runs.push(run);
    const { takes } = job;
    job.takes = 0;
    try {
      if (takes > 0) await sleep(takes, signal, jobHostOf(member).clock);
      if (job.isDown) throw new Error("down");
      run.hasSucceeded = !signal.aborted;
    } finally {
      run.to = this.now();
    }
  }

  async close(members) {
    for (const life of this.ledger.lives) if (members.includes(life.member)) life.to = this.now();
    await this.scene.close(members);
  }

  /** Notes the time that `act` takes as a trouble, and returns it. */
  async trouble(act) {
    const from = this.now();
    await act();
    const span = { from, to: this.now() };
    this.ledger.troubles.push(span);
    return span;
  }

  /** The store refuses all calls or only writes, or answers so late that a write which has timed out is stored all the same. */
  async outage(meanwhile) {
    const span = await this.trouble(async () => {
      const fault = this.pick([{ away: true }, { delay: this.between(SECOND, 20 * SECOND) }, undefined]);
      this.#isReadOnly = fault === undefined;
      for (const store of this.#stores) store.set(fault ?? {});
      await meanwhile();
      for (const store of this.#stores) store.set(this.#healthy);
      this.#isReadOnly = false;
      await this.scene.run(fault?.delay ?? 0);
    });
    this.ledger.outages.push(span);
  }

  /** Pauses or resumes jobs. A pause is certain from `since` until `until`, and possible from `from` until `to`. */
  async command(verb, jobs) {
    const admin = jobAdmin(this.pick([this.#outsider, this.#outsider, this.pick(this.scene.members())]));
    const commandAll = async () => {
      for (const { name, pauses } of jobs) {
        const isPaused = pauses.at(-1)?.to === Infinity;
        if (isPaused === (verb === "pause")) continue;
        if (isPaused) pauses.at(-1).until = this.now();
        else pauses.push({ from: this.now(), since: Infinity, until: Infinity, to: Infinity });
        await admin[verb](name);
        pauses.at(-1)[isPaused ? "to" : "since"] = this.now();
      }
    };
    const all = watched(commandAll());
    await this.scene.until(() => all.state !== "pending");
    if (all.state !== "resolved") throw all.state;
  }
}

function setDown(jobs, isDown) {
  for (const job of jobs) job.isDown = isDown;
}

const EVENTS = {
  pause: (service) => service.command("pause", service.someJobs()),
  resume: (service) => service.command("resume", service.someJobs()),
  fail: (service) => setDown(service.someJobs(), true),
  recover: (service) => setDown(service.someJobs(), false),
  overrun(service) {
    for (const job of service.someJobs()) job.takes = service.between(0, 3 * job.period + 15 * SECOND);
  },
  async maintain(service) {
    const [jobs, { longPause }] = [service.someJobs(), service.size];
    await service.command("pause", jobs);
    await service.scene.run(service.between(0.7 * longPause, longPause));
    setDown(jobs, false);
    await service.command("resume", jobs);
  },
  deploy: (service) =>
    service.trouble(async () => {
      for (const member of service.scene.members()) {
        service.start();
        await service.scene.run(service.between(0, 5 * SECOND));
        await service.close([member]);
      }
    }),
  restart: (service) =>
    service.trouble(async () => {
      const members = service.scene.members();
      await service.close(members);
      await service.aWhile();
      members.forEach(() => service.start());
    }),
  outage: (service) => service.outage(service.aWhile),
  deployInOutage: (service) =>
    service.outage(async () => {
      await service.aWhile();
      await EVENTS.deploy(service);
      await service.aWhile();
    }),
};

/** Plays the history of one seed, lets the jobs catch up, and returns the ledger. */
export async function play(seed) {
  const service = new Service(seed);
  const { ledger, size } = service;
  await using scene = service.scene;
  await service.trouble(async () => {
    for (let count = service.between(1, 4); count > 0; count--) service.start();
    await scene.run(20 * SECOND);
  });
  for (let count = 0; count < size.events; count++) {
    const name = service.pick(Object.keys(EVENTS));
    ledger.story.push(`${new Date(service.now()).toISOString().slice(11, 19)} ${name}`);
    await EVENTS[name](service);
    await service.aWhile();
  }
  setDown(ledger.jobs, false);
  await service.command("resume", ledger.jobs);
  await scene.run(30 * SECOND);
  ledger.end = service.now();
  const hasCaughtUp = ({ runs }) => runs.at(-1)?.at > ledger.end && runs.at(-1).hasSucceeded;
  while (!ledger.jobs.every(hasCaughtUp) && service.now() < ledger.end + 10 * MINUTE) await scene.run(10 * SECOND);
  return ledger;
}
