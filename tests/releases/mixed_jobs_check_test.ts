/** Gives the jobs of releases the records that today's runs write under a lease, and after a cancel or a retry. */

import { assertEquals } from "@std/assert";
import { pathToFileURL } from "node:url";
import { quiet } from "../support/harness/members.ts";
import { holderOf } from "../../src/host/holder.ts";
import * as today from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { skipIf } from "../tools.ts";
import { treeOf, whyNoHistory } from "./history.ts";

const SECOND = 1000;
const DECLARE = {
  schedule: ({ schedule }, member, work, store) => schedule(member, "a", "*/20 * * * * *", work, { store }),
  runOnce: ({ runOnce }, member, work, store) => runOnce(member, "a", work, { store }).catch(() => {}),
};

async function loadRelease(commit, ...more) {
  using tree = await treeOf(commit, "src");
  const load = (path) => import(pathToFileURL(`${tree.cwd}/src/${path}.ts`).href);
  return Object.assign({}, ...await Promise.all(["jobs/mod", "testing/mod", ...more].map(load)));
}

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
  const release = await loadRelease("0becef5");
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

Deno.test(skipIf(await whyNoHistory(), "0.3.0 retries no cancelled run, and still takes commands"), async () => {
  const release = await loadRelease("608ed1cf");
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
  runs = [];
  admin;
  #texts = new Map();
  #network;
  #member;

  /** Crashes the last member, and starts one of this version. */
  async start(version) {
    const now = this.#network?.now ?? 0;
    await this[Symbol.asyncDispose]();
    this.#network = version.memoryNetwork();
    await this.#network.advance(now);
    [this.#member] = this.#network.cluster(1, { logger: quiet });
    const texts = this.#texts;
    const store = {
      read: (key) => Promise.resolve(texts.get(key)),
      swap: (key, expected, next) => Promise.resolve(texts.get(key) === expected && Boolean(texts.set(key, next))),
    };
    const work = (run) => {
      this.runs.push({ at: run.at.getTime(), isTriggered: version.holderOf(run).firing.isTriggered === true });
      return this.work();
    };
    version.schedule(this.#member, "a", "0 3 29 2 *", work, {
      store,
      retries: 1,
      backoff: 10 * SECOND,
      catchUp: "all",
    });
    this.admin = version.jobAdmin(this.#member);
    await this.pass(60);
  }

  pass(seconds) {
    return this.#network.advance(seconds * SECOND);
  }

  async give(verb, seconds, ...rest) {
    await this.admin[verb]("a", ...rest);
    await this.pass(seconds);
  }

  async [Symbol.asyncDispose]() {
    await this.#network?.crash(this.#member);
  }
}

Deno.test(skipIf(await whyNoHistory(), "0.4.0 shares a store with retries and cancels"), async ({ step }) => {
  const [old, current] = [await loadRelease("0353c7dd", "host/holder"), { ...today, memoryNetwork, holderOf }];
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
