/** The recipe for work at each release, on a Lease and in virtual time. */

import { assert, assertEquals, assertLess, assertMatch, assertRejects } from "@std/assert";
import { jobAdmin, JobError, runOnce, schedule } from "../../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../../src/testing/mod.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { ifFull } from "../../../support/base/full_run.ts";
import { memoryLease } from "../../kubernetes/memory_lease.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { quiet } from "../../../support/harness/members.ts";
import { env, oncePerRelease, warnings } from "./once_per_release.ts";

const DAY = 86_400_000;
const hashOf = (release) => String(release).padStart(40, "0");
const namesOf = (from, to) => Array.from({ length: to - from + 1 }, (_, index) => `migrate@${hashOf(from + index)}`);

/** A service with one replica, which starts five times a day. */
function service(store = memoryLease()) {
  let starts = 0;
  warnings.length = 0;
  const start = () =>
    new FakeDemocracy({
      cluster: "shop",
      logger: quiet,
      now: new Date(Date.UTC(2030, 0, 1, 0, 0, 30) + starts++ * DAY / 5),
    });
  const admin = jobAdmin({ cluster: "shop", store });
  const ran = [];
  const deploy = async (release, work = () => ran.push(release)) => {
    await using member = start();
    env.RELEASE = hashOf(release);
    await oncePerRelease(member, "migrate", work, { store, retries: 0 });
  };
  const deployAll = async (from, to) => {
    for (let release = from; release <= to; release++) await deploy(release);
  };
  return {
    store,
    start,
    admin,
    ran,
    deploy,
    deployAll,
    names: async () => (await admin.list()).map(({ name }) => name),
  };
}

ifFull(Deno.test)(
  "after 2000 deploys the Lease is small, a schedule keeps its history, and a pause holds",
  async () => {
    const { store, start, admin, ran, deployAll, names } = service();
    const runs = { report: 0, paused: 0 };
    const runSchedules = async () => {
      await using member = start();
      for (const name in runs) schedule(member, name, "*/2 * * * *", () => runs[name]++, { store, catchUp: "none" });
      await member.advance(600_000);
    };
    await runSchedules();
    await admin.pause("paused");
    await deployAll(1, 2000);
    assertEquals([ran.length, await names(), warnings], [2000, [...namesOf(1991, 2000), "paused", "report"], []]);
    assertLess(store.bytes(), 64_000);
    await runSchedules();
    assertEquals([runs, (await admin.history("report")).length], [{ report: 10, paused: 5 }, 10]);
  },
);

Deno.test("a restart or a rollback within ten releases skips the work, and a rollback past them repeats it", async () => {
  const { ran, deploy, deployAll } = service();
  await deployAll(1, 12);
  for (const release of [12, 3, 2]) await deploy(release);
  assertEquals(ran.slice(12), [2]);
});

// A job stays recorded as running if its replica was killed, and then only an operator removes it.
Deno.test("the current release, a schedule, a paused job, a running job and other tasks stay", async () => {
  const { store, start, admin, deploy, deployAll, names } = service();
  await using old = start();
  const [stopped, begun] = [Promise.withResolvers(), Promise.withResolvers()];
  const running = runOnce(old, "migrate@running", () => (begun.resolve(), stopped.promise), { store });
  await begun.promise;
  schedule(old, "migrate@schedule", "* * * * *", () => {}, { store });
  await old.advance(120_000);
  for (const name of ["migrate-1", "seed@1"]) await runOnce(old, name, () => {}, { store });
  await assertRejects(() => deploy(0, () => Promise.reject(new Error("bad SQL"))), JobError);
  await admin.pause(`migrate@${hashOf(0)}`);
  await deployAll(1, 12);

  // This replica's clock is behind, so its record looks like the oldest.
  env.RELEASE = "current";
  await oncePerRelease(old, "migrate", () => {}, { store });
  const others = ["migrate@current", "migrate@running", "migrate@schedule", "seed@1"];
  assertEquals([await names(), warnings], [["migrate-1", ...namesOf(0, 0), ...namesOf(4, 12), ...others], []]);
  stopped.resolve();
  await running;
});

Deno.test("failed work removes nothing, and a failed removal is made up by the next release", async () => {
  const lease = memoryLease();
  let refuses = false;
  const swap = (key, expected, next) =>
    refuses && next.includes("isRemoved") ? Promise.reject(new Error("no quota")) : lease.swap(key, expected, next);
  const { deploy, deployAll, names } = service({ read: lease.read, swap });
  await deployAll(1, 10);
  await assertRejects(() => deploy(11, () => Promise.reject(new Error("bad SQL"))), JobError, "bad SQL");
  refuses = true;
  await deploy(12);
  assertEquals(await names(), namesOf(1, 12));
  assertMatch(warnings.join("\n"), /^Cannot remove the old records of migrate.*no quota$/);
  refuses = false;
  await deploy(13);
  assertEquals(await names(), namesOf(4, 13));
});

Deno.test("without RELEASE the start fails, and a line break after it makes no new release", async () => {
  await using member = new FakeDemocracy();
  let runs = 0;
  for (env.RELEASE of [undefined, "", " \n"]) {
    await assertRejects(() => oncePerRelease(member, "migrate", () => runs++), Error, "Set RELEASE");
  }
  for (env.RELEASE of ["v1", "v1\n"]) await oncePerRelease(member, "migrate", () => runs++);
  assertEquals(runs, 1);
});

Deno.test("each start in development migrates, and a release does so once", async () => {
  const AsyncFunction = (async () => {}).constructor;
  const call = await docBlock("js", "// With RELEASE=dev");
  const start = new AsyncFunction("process", "oncePerRelease", "democracy", "migrate", call);
  await using member = new FakeDemocracy();
  const ran = [];
  for (env.RELEASE of ["dev", "dev ", "dev ", "v1", "v1"]) {
    await start({ env }, oncePerRelease, member, () => ran.push(env.RELEASE));
  }
  assertEquals(ran, ["dev", "dev ", "dev ", "v1"]);
});

Deno.test("replicas that start together run each release once, and remove without a warning", async () => {
  await using network = memoryNetwork();
  const [store, witness, members, ran] = [memoryLease(), network.witness(), [], []];
  warnings.length = 0;
  const logger = collecting(warnings, ["warn"]);
  for (let release = 1; release <= 13; release++) {
    env.RELEASE = hashOf(release);
    let up = 0;
    for (const replica of [1, 2, 3]) {
      members.push(network.join({ cluster: "shop", source: `10.0.${release}.${replica}:7000`, witness, logger }));
      oncePerRelease(members.at(-1), "migrate", () => (ran.push(release), network.sleep(3000)), { store }).then(() =>
        up++
      );
    }
    await network.until(() => up === 3);
    while (members.length > 3) await members.shift().close();
  }
  assert(ran.length === 13 && new Set(ran).size === 13, String(ran));
  assertEquals((await jobAdmin(members[0]).list()).map(({ name }) => name), namesOf(4, 13));
  assertEquals(warnings, []);
});
