/** Passes the records of jobs between releases and today: under a lease, after a cancel or a retry, and with optional fields. */

import { assertEquals, assertRejects } from "@std/assert";
import { mapStore } from "../../support/harness/map_store.ts";
import { quiet } from "../../support/harness/members.ts";
import { fence } from "../../../src/fence/mod.ts";
import { holderOf } from "../../../src/host/holder.ts";
import * as today from "../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const SECOND = 1000;
const MODULES = ["jobs/mod", "testing/mod"];
const current = { ...today, memoryNetwork, holderOf, fence };
const DECLARE = {
  schedule: ({ schedule }, member, work, store) => schedule(member, "a", "*/20 * * * * *", work, { store }),
  runOnce: ({ runOnce }, member, work, store) => runOnce(member, "a", work, { store }).catch(() => {}),
};

/** Returns the texts of a run that is cut off from its election for a while. */
async function textsOfRun(declare) {
  await using network = memoryNetwork();
  const [shared, texts] = [network.witness(), []];
  const swap = (key, expected, next) => (key.endsWith("/jobs/a") && texts.push(next), shared.swap(key, expected, next));
  const members = network.cluster(3, { logger: quiet });
  await network.advance(3 * SECOND);
  let runner;
  for (const member of members) {
    declare(today, member, () => (runner = member, network.sleep(5 * SECOND)), {
      read: (key) => shared.read(key),
      swap,
    });
  }
  await network.until(() => runner);
  network.partition([runner]);
  await network.advance(6 * SECOND);
  return texts;
}

Deno.test(skipIf(await whyNoHistory(), "0becef5 begins no run beside a lease in the record"), async () => {
  const release = await loadRelease("0becef5", ...MODULES);
  const runsAfter = async (declare, text, ms) => {
    await using fake = new release.FakeDemocracy({ logger: quiet });
    const swap = (_, expected, next) => Promise.resolve(text === expected && (text = next) === next);
    let hasRun = false;
    declare(release, fake, () => hasRun = true, { read: () => Promise.resolve(text), swap });
    await fake.advance(ms);
    return hasRun;
  };
  for (const [kind, declare] of Object.entries(DECLARE)) {
    const [plain, shared, alone, ended] = (await textsOfRun(declare)).slice(-4);
    const outcomes = [
      await runsAfter(declare, plain, SECOND),
      // The runner may count on the election's lease for any time.
      await runsAfter(declare, shared, 100 * SECOND),
      await runsAfter(declare, alone, 14 * SECOND),
      await runsAfter(declare, ended, 100 * SECOND),
    ];
    assertEquals(outcomes, [true, false, false, kind === "schedule"], kind);
  }
});

Deno.test(skipIf(await whyNoHistory(), "today's jobs refuse the member of a copy of 0.5.0, and say why"), async () => {
  const release = await loadRelease("2ec2b144", ...MODULES);
  await using fake = new release.FakeDemocracy({ logger: quiet });
  const declarations = [
    () => today.schedule(fake, "a", "* * * * *", () => {}),
    () => today.runOnce(fake, "a", () => {}),
  ];
  for (const declare of declarations) {
    await assertRejects(async () => await declare(), TypeError, "comes from an older copy of the package");
  }
});

Deno.test(skipIf(await whyNoHistory(), "the jobs of a copy of 0.5.0 run on today's member"), async () => {
  const release = await loadRelease("2ec2b144", ...MODULES);
  for (const [kind, declare] of Object.entries(DECLARE)) {
    await using network = memoryNetwork();
    const [member] = network.cluster(1, { logger: quiet });
    let runs = 0;
    declare(release, member, () => runs++, network.witness());
    await network.advance(30 * SECOND);
    assertEquals(runs, 1, kind);
  }
});

Deno.test(skipIf(await whyNoHistory(), "0.3.0 retries no cancelled run, and still takes commands"), async () => {
  const release = await loadRelease("608ed1cf", ...MODULES);
  for (const [patience, outcome] of [[0, "failed"], [60 * SECOND, "lost"]]) {
    await using network = memoryNetwork();
    const [store, attempts] = [network.witness(), []];
    const [member] = network.cluster(1, { logger: quiet });
    const [pattern, options] = ["0 3 29 2 *", { retries: 3, backoff: 10, patience }];
    today.schedule(member, "a", pattern, () => network.sleep(10 * SECOND), { store, ...options });
    for (const verb of ["trigger", "cancel"]) {
      await today.jobAdmin(member)[verb]("a");
      await network.advance(3 * SECOND);
    }
    await network.crash(member);
    await using fake = new release.FakeDemocracy({ logger: quiet });
    release.schedule(fake, "a", pattern, ({ attempt }) => attempts.push(attempt), { store, ...options });
    await fake.advance(60 * SECOND);
    assertEquals([attempts, release.jobsOf(fake)[0].last.outcome], [[], outcome]);
    await release.jobAdmin(fake).trigger("a");
    await fake.advance(SECOND);
    assertEquals(attempts, [1]);
  }
});

/** One job on one store, which passes between members of today and of a release. Each has a network of its own version. */
class Handovers {
  /** What the work does. */
  work = () => Promise.reject(new Error("no luck"));
  pattern = "0 3 29 2 *";
  /** Whether the job is a `runOnce` instead of a schedule. */
  isOnce = false;
  runs = [];
  warnings = [];
  admin;
  store;
  #shared = mapStore();
  #network;
  #member;

  /**
   * Crashes the last member, and starts one of this version. Its clock is `later` seconds ahead of the last one's, and
   * the store fails for its first `away` seconds.
   */
  async start(version, { later = 0, away = 0 } = {}) {
    const now = (this.#network?.now ?? 0) + later * SECOND;
    await this[Symbol.asyncDispose]();
    this.#network = version.memoryNetwork();
    await this.#network.advance(now);
    const logger = { ...quiet, warn: (_, { event }) => this.warnings.push(event) };
    [this.#member] = this.#network.cluster(1, { logger });
    const { read, swap } = this.#shared;
    const isAway = () => this.#network.now < now + away * SECOND;
    const store = this.store = {
      read: (key) => isAway() ? Promise.reject(new Error("away")) : read(key),
      swap,
    };
    const work = (run) => {
      this.runs.push({ at: run.at.getTime(), isTriggered: version.holderOf(run).firing.isTriggered === true });
      return this.work(run);
    };
    const options = { store, retries: 1, backoff: 10 * SECOND, catchUp: "all" };
    if (this.isOnce) DECLARE.runOnce(version, this.#member, this.work, store);
    else version.schedule(this.#member, "a", this.pattern, work, options);
    this.admin = version.jobAdmin(this.#member);
    await this.pass(60);
  }

  get record() {
    const { texts } = this.#shared;
    return JSON.parse(texts.get([...texts.keys()].find((key) => key.endsWith("/jobs/a"))));
  }

  pass(seconds) {
    return this.#network.advance(seconds * SECOND);
  }

  sleep(seconds) {
    return this.#network.sleep(seconds * SECOND);
  }

  async give(verb, seconds, ...rest) {
    await this.admin[verb]("a", ...rest);
    await this.pass(seconds);
  }

  async status() {
    return (await this.admin.list())[0];
  }

  async close() {
    await Promise.all([this.#member.close(), this.pass(30)]);
  }

  async [Symbol.asyncDispose]() {
    await this.#network?.crash(this.#member);
  }
}

Deno.test(skipIf(await whyNoHistory(), "0.4.0 shares a store with retries and cancels"), async ({ step }) => {
  const old = await loadRelease("0353c7dd", ...MODULES, "host/holder");
  const afterFailure = (name, play) =>
    step(name, async () => {
      await using job = new Handovers();
      await job.start(current);
      await job.give("trigger", 3);
      await play(job);
    });

  await afterFailure("a firing that is cancelled between attempts stays so, and can be read", async (job) => {
    await job.give("cancel", 0);
    for (const version of [old, current]) {
      await job.start(version);
      const [[{ last }], history] = [await job.admin.list(), await job.admin.history("a")];
      assertEquals([job.runs.length, last.outcome, history.length], [1, "failed", 1]);
    }
  });

  for (const [stage, seconds] of [["is pending", 0], ["has begun", 3], ["has failed", 20]]) {
    for (const writes of [false, true]) {
      await afterFailure(
        `a retry that ${stage} is not repeated${writes ? " after an old trigger" : ""}`,
        async (job) => {
          await job.pass(20);
          if (seconds === 0) await job.give("pause", 1);
          await job.give("retry", seconds);
          await job.start(old);
          if (writes) await job.give("trigger", 20);
          await job.start(current);
          await job.give("resume", 60);
          const isLost = writes && seconds === 0;
          assertEquals(job.runs.filter(({ at }) => at === job.runs[0].at).length, isLost ? 2 : 4);
        },
      );
    }
  }

  await afterFailure(
    "a retried trigger keeps its kind when it is taken over, and repeats no later one",
    async (job) => {
      await job.pass(20);
      job.work = () => {};
      await job.give("trigger", 3);
      job.work = () => new Promise(() => {});
      await job.give("retry", 3);
      job.work = () => {};
      const retried = { at: job.runs[0].at, isTriggered: true };
      for (const version of [old, current]) {
        await job.start(version);
        assertEquals(job.runs.slice(3), [retried, retried]);
      }
    },
  );
});

const locked = () => Promise.reject(Object.assign(new Error("lock timeout"), { code: "55P03" }));

Deno.test(
  skipIf(await whyNoHistory(), "earlier releases finish a firing that was blocked, and drop its time"),
  async () => {
    for (const commit of ["0353c7dd", "2ec2b144"]) {
      await using job = new Handovers();
      job.work = (run) => fence(locked, run);
      await job.start(current);
      await job.give("trigger", 100);
      assertEquals([job.runs.length, job.record.blocked], [5, [5, 90]]);
      job.work = () => {};
      await job.start(await loadRelease(commit, ...MODULES, "host/holder"));
      assertEquals([job.runs.length, job.record.last.outcome, job.record.blocked], [6, "succeeded", undefined]);
    }
  },
);

const hang = () => new Promise(() => {});

/** For each optional field of 0.5.0, a scene that goes otherwise if `reader` does not understand what `writer` stored. */
const FIELDS_OF_0_5 = {
  async givenUp(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 30);
    await job.start(reader);
    await job.give("retry", 30);
    assertEquals(job.runs, Array(4).fill({ at: job.runs[0].at, isTriggered: true }));
  },
  async retries(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 30);
    await job.give("pause", 1);
    await job.give("retry", 0);
    assertEquals(job.runs.length, 2);
    await job.start(reader);
    await job.give("resume", 30);
    assertEquals(job.runs.length, 4);
  },
  async isCancelled(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 3);
    await job.give("cancel", 3);
    await job.start(reader);
    assertEquals([job.runs.length, (await job.admin.list())[0].last.isCancelled], [1, true]);
    // Today's entry in `givenUp` marks the cancel, and 0.5.0 must take it for the same triggered firing.
    await job.give("retry", 30);
    assertEquals(job.runs, Array(3).fill({ at: job.runs[0].at, isTriggered: true }));
  },
  async lastTrigger(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 200);
    job.work = () => {};
    await job.give("trigger", 3);
    // The retry lowers the trigger in the job's record, so only the commands still know the second one.
    await job.give("retry", 3);
    await job.start(reader, { later: -150 });
    await job.give("trigger", 3);
    const [first, , second] = job.runs.map(({ at }) => at);
    assertEquals(job.runs.map(({ at }) => at), [first, first, second, first, second + 1]);
  },
  async isCatchingUp(job, writer, reader) {
    Object.assign(job, { pattern: "0 * * * *", work: () => job.sleep(25) });
    await job.start(writer);
    await job.start(writer, { later: 10 * 3600 });
    await job.start(reader);
    assertEquals([job.record.isCatchingUp, job.runs.length > 4], [true, true]);
    assertEquals(job.warnings.filter((event) => event === "job-catching-up").length, 1);
  },
  async outages(job, writer, reader) {
    job.work = hang;
    await job.start(writer);
    await job.give("trigger", 3);
    await job.start(writer, { away: 20 });
    await job.start(reader, { away: 20 });
    assertEquals([job.runs.length, job.record.outages], [3, 2]);
  },
  async "postponed.outages"(job, writer, reader) {
    Object.assign(job, { pattern: "0 * * * *", work: hang });
    await job.start(writer);
    await job.start(writer, { later: 3600 });
    await job.give("pause", 1);
    await job.start(writer, { away: 20 });
    job.work = () => {};
    await job.give("trigger", 3);
    assertEquals(job.record.postponed.outages, 1);
    job.work = hang;
    await job.start(reader);
    await job.give("resume", 30);
    assertEquals([job.runs.at(-1), job.record.outages], [job.runs[0], 1]);
  },
};

/** The same for the fields and marks that 0.6.0 has added. */
const FIELDS_OF_0_6 = {
  async shutdowns(job, writer, reader) {
    job.isOnce = true;
    job.work = ({ signal }) => new Promise((_, reject) => signal.onabort = () => reject(signal.reason));
    for (const version of [writer, writer, reader]) {
      await job.start(version);
      await job.close();
    }
    assertEquals(job.record.shutdowns, 3);
  },
  async blocked(job, writer, reader) {
    job.work = (run) => writer.fence(locked, run);
    await job.start(writer);
    await job.give("trigger", 100);
    assertEquals(job.record.blocked, [5, 90]);
    job.work = (run) => reader.fence(locked, run);
    await job.start(reader);
    assertEquals([job.runs.length, job.record.blocked], [7, [7, 150]]);
  },
  async "postponed.blocked"(job, writer, reader) {
    Object.assign(job, { pattern: "0 * * * *", work: (run) => writer.fence(locked, run) });
    await job.start(writer);
    await job.start(writer, { later: 3600 });
    await job.give("pause", 1);
    job.work = () => {};
    await job.give("trigger", 3);
    assertEquals(job.record.postponed.blocked, [3, 30]);
    job.work = (run) => reader.fence(locked, run);
    await job.start(reader);
    await job.give("resume", 3);
    assertEquals([job.runs.at(-1), job.record.blocked], [job.runs[0], [4, 60]]);
  },
  async "plan.catchUp"(job, writer, reader) {
    await job.start(writer);
    // An admin that has not declared the job knows the option only from the record.
    const [{ catchUp }] = await reader.jobAdmin({ store: job.store, cluster: "democracy" }).list();
    assertEquals(catchUp, "all");
  },
  async "the mark of a cancelled firing"(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 3);
    await job.give("cancel", 3);
    await job.give("trigger", 30);
    await job.start(reader);
    const { givenUp, undone } = await job.status();
    assertEquals([givenUp.length, undone], [2, 1]);
  },
  async "the mark of a firing without its progress"(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 30);
    // This is how `fence` reports that its row has dropped the first firing.
    job.work = (run) => void (writer.holderOf(run).evicted = [job.runs[0]]);
    await job.give("trigger", 3);
    await job.start(reader);
    const { givenUp, undone } = await job.status();
    assertEquals([givenUp, undone], [undefined, 1]);
  },
  async dismissed(job, writer, reader) {
    await job.start(writer);
    await job.give("trigger", 30);
    await job.give("dismiss", 1);
    await job.start(reader);
    // The reader's own command must keep the dismissal.
    await job.give("trigger", 30);
    const { givenUp, undone } = await job.status();
    assertEquals([givenUp.length, undone], [2, 1]);
  },
};

const FIELDS = [["0.5.0", "2ec2b144", FIELDS_OF_0_5], ["0.6.0", "7a7a5afd", { ...FIELDS_OF_0_5, ...FIELDS_OF_0_6 }]];

for (const [version, commit, fields] of FIELDS) {
  const name = `${version} and today read each other's optional fields`;
  Deno.test(skipIf(await whyNoHistory(), name), async ({ step }) => {
    const old = await loadRelease(commit, ...MODULES, "host/holder", "fence/mod");
    for (const [field, play] of Object.entries(fields)) {
      for (const [way, writer, reader] of [["an upgrade", old, current], ["a rollback", current, old]]) {
        await step(`${field}, after ${way}`, async () => {
          await using job = new Handovers();
          await play(job, writer, reader);
        });
      }
    }
  });
}
