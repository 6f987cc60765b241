/** Today's jobs go on from the optional fields that a release has stored, and that no fixture holds. */

import { assertEquals } from "@std/assert";
import { mapStore } from "../../../../support/harness/map_store.ts";
import { quiet } from "../../../../support/harness/members.ts";
import { fence } from "../../../../src/fence/mod.ts";
import { holderOf } from "../../../../src/host/work/holder.ts";
import * as today from "../../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../../src/testing/mod.ts";
import { skipIf } from "../../../tools.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

const SECOND = 1000;
const current = { ...today, memoryNetwork, holderOf, fence };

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
    if (this.isOnce) version.runOnce(this.#member, "a", this.work, { store }).catch(() => {});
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

const locked = () => Promise.reject(Object.assign(new Error("lock timeout"), { code: "55P03" }));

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
  Deno.test(skipIf(await whyNoHistory(), `today reads the optional fields of ${version}`), async ({ step }) => {
    const release = await loadRelease(commit, "jobs/mod", "testing/mod", "host/holder", "fence/mod");
    for (const [field, play] of Object.entries(fields)) {
      await step(field, async () => {
        await using job = new Handovers();
        await play(job, release, current);
      });
    }
  });
}
