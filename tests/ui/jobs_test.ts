/** Tests what the page says of jobs, and what that costs the store. */

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { addName } from "../../src/jobs/records/names.ts";
import { formatJob, jobKey } from "../../src/jobs/records/record.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { jobTextsOf } from "../../src/ui/page/job_words.ts";
import type { JobReport } from "../../src/ui/page/overview.ts";
import { type Findings, verdictOf } from "../../src/ui/page/verdict.ts";
import { SharedReading } from "../../src/ui/readings.ts";
import { quiet } from "../../support/harness/members.ts";
import { LoggedStore, MARKUP, overviewFrom, troubledCluster } from "./troubled_cluster.ts";

const RUN = { at: 0, startedAt: 1000, duration: 1500, runner: "m1", attempt: 1, token: 1, error: null };

/** Holds `count` daily jobs, of which tenant-700 is failing and tenant-800 overdue. */
async function tenants(count: number): Promise<LoggedStore> {
  const store = new LoggedStore();
  const names = Array.from({ length: count }, (_, index) => `tenant-${index}`);
  for (const name of names) {
    await addName(StoreClient.withoutMember(store), "shop", name, { signal: new AbortController().signal });
    const plan = { pattern: "0 3 * * *", timezone: "UTC", since: name === "tenant-800" ? 1000 : Date.now() };
    const failures = Number(name === "tenant-700");
    const last = { ...RUN, outcome: failures > 0 ? "failed" : "succeeded" } as const;
    store.texts.set(jobKey("shop", name), formatJob({ plan, last, failures }));
  }
  return store;
}

async function post(handler, query: string): Promise<number> {
  const options = { method: "POST", headers: { "x-democracy-page": "1" } };
  return (await handler(new Request(`http://app.example/?part=command&${query}`, options))).status;
}

const THOUSAND = await tenants(1000);

Deno.test("troubled jobs come first with their runs, and a paused one is no fault", async () => {
  await using cluster = await troubledCluster();
  const overview = await overviewFrom(page(cluster.democracy));
  assertEquals(overview.jobs.map(({ name, state, runs }) => [name, state, runs.length]), [
    ["stuck", "hung", 1],
    [MARKUP, "failing", 5],
    ["resting", "paused", 1],
    ["healthy", "ok", 5],
    ["yearly", "waiting", 0],
    ["migration", "done", 1],
  ]);
  const { tone, title, summary } = verdictOf({ overview, isLost: false });
  assertEquals([tone, title, summary], ["bad", "1 job is hung, 1 job is failing", "6 jobs · 1 paused"]);
});

Deno.test("of 1000 jobs, only those shown have their history read, and once for all viewers", async () => {
  const readsBy = async (viewers: number): Promise<string[]> => {
    THOUSAND.reads = [];
    const handler = page({ cluster: "shop", store: THOUSAND });
    await Promise.all(Array.from({ length: viewers }, () => overviewFrom(handler)));
    for (let again = 1; again < viewers; again++) await overviewFrom(handler);
    // The voters are kept for less time than a slow machine needs for this.
    return THOUSAND.reads.filter((key) => key !== "shop");
  };
  const reads = await readsBy(1);
  assertEquals((await readsBy(10)).length, reads.length);
  const readsOf = (name: string): number => reads.filter((key) => key.endsWith(`/${name}`)).length;
  assert(readsOf("tenant-700") > readsOf("tenant-500"));
  assert(reads.length < 1200, `${reads.length}`);
});

Deno.test("jobs are found by name or state, and the faults count those that are not shown", async () => {
  const handler = page({ cluster: "shop", store: THOUSAND });
  const namesFor = async (query: string): Promise<string[]> =>
    (await overviewFrom(handler, query)).jobs.map(({ name }) => name.slice("tenant-".length));
  assertEquals((await namesFor("offset=nonsense")).slice(0, 5), ["800", "700", "0", "1", "2"]);
  assertEquals(await namesFor("find=+Failing"), ["700"]);
  assertEquals(await namesFor("find=NT-999&offset=40"), ["999"]);
  assertEquals((await namesFor("offset=20"))[0], "18");
  const overview = await overviewFrom(handler, "find=nothing");
  assertEquals([overview.found, overview.total], [0, 1000]);
  assertEquals(verdictOf({ overview, isLost: false }).title, "1 job is overdue, 1 job is failing");
  assertEquals(verdictOf({ overview, isLost: false, isSilent: true }).title, "1 job is overdue, 1 job is failing");
  assertStringIncludes(verdictOf({ overview, isLost: false }).details[0], "democracy jobs remove NAME");
});

Deno.test("the filter finds a job by each of its states, and not only by the one that its row shows", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const end = Promise.withResolvers();
  const [hang, fail] = [() => end.promise, () => Promise.reject(new Error("no"))];
  const hangInRetry = ({ attempt }) => attempt > 1 ? hang() : fail();
  let calls = 0;
  schedule(fake, "a", "1 0 * * *", hang);
  schedule(fake, "b", "1 0 * * *", hangInRetry, { retries: 1 });
  schedule(fake, "c", "1 0 * * *", hangInRetry, { retries: 1 });
  schedule(fake, "d", "* * * * *", () => ++calls > 1 ? hang() : fail());
  schedule(fake, "e", "1 0 * * *", fail, { catchUp: "all" });
  schedule(fake, "f", "1 0 * * *", fail, { catchUp: "all" });
  schedule(fake, "g", "1 0 * * *", fail, { retries: 1, backoff: 600_000 });
  await fake.advance(200_000);
  for (const name of "cf") await jobAdmin(fake).pause(name);
  const handler = page(fake);
  const expected = {
    running: "d:hung b:failing c:paused a:running",
    retrying: "b:failing c:paused",
    hung: "d:hung",
    overdue: "d:hung",
    failing: "d:hung b:failing e:failing g:failing",
    failed: "d:hung b:failing e:failing g:failing c:paused f:paused",
    undone: "e:failing f:paused",
    waiting: "g:failing",
    paused: "c:paused f:paused",
    ok: "",
  };
  const found = {};
  for (const word of Object.keys(expected)) {
    found[word] = (await overviewFrom(handler, `find=${word}`)).jobs.map((job) => `${job.name}:${job.state}`).join(" ");
  }
  end.resolve();
  assertEquals(found, expected);
});

Deno.test("a row says so if its run is recorded as running, but the runner is gone", async () => {
  await using network = memoryNetwork();
  const [runner, viewer] = network.cluster(3, { cluster: "shop", witness: network.witness(), logger: quiet });
  runOnce(runner, "import", () => new Promise(() => {})).catch(() => {});
  const rowAfter = async (ms: number): Promise<string[]> => {
    await network.advance(ms);
    const handler = page(viewer);
    const asked = overviewFrom(handler, "find=running");
    await network.advance(1000);
    const { jobs: [job], now } = await asked;
    return [job.state, jobTextsOf(job, now).pending];
  };
  assertEquals(await rowAfter(8000), ["running", ""]);
  await network.crash(runner);
  assertEquals(await rowAfter(15_000), [
    "running",
    `Its runner ${runner.id} is not reachable, so the run may be lost`,
  ]);
});

Deno.test("the top line is green only if there is something to see, and nothing is wrong", async () => {
  const store = await tenants(1);
  const overview = await overviewFrom(page({ cluster: "shop", store }));
  const said = (findings: Partial<Findings>): string => {
    const { tone, title } = verdictOf({ overview, isLost: false, ...findings });
    return `${tone}: ${title}`;
  };
  assertEquals(said({}), "good: All jobs are well");
  assertEquals(said({ overview: undefined }), "plain: Looking…");
  assertEquals(said({ isLost: true }), "bad: The server does not answer");
  assertEquals(said({ overview: { ...overview, absent: ["m2 (silent)"] } }), "bad: 1 voter is away");
  const scene = { leaders: [], members: [] };
  assertEquals(said({ scene, isWitnessAway: true }), "bad: Nobody leads, the witness is away");
  assertEquals(said({ overview: await overviewFrom(page({ cluster: "typo", store })) }), "plain: No jobs are recorded");
  store.isAway = true;
  const unread = await overviewFrom(page({ cluster: "shop", store }));
  assertEquals(said({ overview: unread }), "bad: The store cannot be read");
  assertStringIncludes(unread.error!, "connection refused");
});

Deno.test("a read that hangs or fails leaves the last value, and one from before a command is ignored", async () => {
  const reads: PromiseWithResolvers<string>[] = [];
  const read = (): Promise<string> => reads[reads.push(Promise.withResolvers()) - 1]!.promise;
  const reading = new SharedReading(read, { keep: () => 0, wait: 1000, timeout: 1000 });
  const after = async (end: () => void, shared = reading): Promise<unknown[]> => {
    const asked = shared.get();
    end();
    const { value, error } = await asked;
    return [value, error];
  };
  assertEquals(await after(() => reads[0]!.resolve("first")), ["first", null]);
  assertEquals(await after(() => reads[1]!.reject(new Error("away"))), ["first", "away"]);
  const early = reading.get();
  reading.expire();
  assertEquals(await after(() => reads[3]!.resolve("paused")), ["paused", null]);
  reads[2]!.resolve("not yet paused");
  assertEquals((await early).value, "paused");
  const hung = new SharedReading(read, { keep: () => 0, wait: 10, timeout: 200 });
  for (const _ of [1, 2]) {
    assertEquals(await after(() => {}, hung), [undefined, "The store has not answered within 0.2 s"]);
  }
  assertEquals(reads.length, 5);
});

Deno.test("a job's row has its next firing, its last run and its latest error", () => {
  const textsOf = (changes: Partial<JobReport>): string[] => {
    const job = { state: "ok", pattern: "* * * * *", next: 91_000, overdueSince: null, failures: 0, runs: [] };
    const { next, last, error } = jobTextsOf({ ...job, ...changes } as JobReport, 31_000);
    return [next, last, error];
  };
  assertEquals(textsOf({ runs: [{ ...RUN, outcome: "succeeded" }] }), [
    "Next in 1 min 0 s",
    "Took 1.5 s, 30 s ago",
    "",
  ]);
  assertEquals(textsOf({ state: "paused" }), ["No firing until resumed", "No run yet", ""]);
  const runs = [{ ...RUN, outcome: "running" }, { ...RUN, outcome: "failed", error: "no" }];
  assertEquals(textsOf({ overdueSince: 11_000, failures: 3, runs }), [
    "Due 20 s ago",
    "Running for 30 s",
    "3 failed attempts in a row. Earlier attempt: no",
  ]);
});

Deno.test("a job's row shows a trigger that waits", async () => {
  const source = { cluster: "shop", store: await tenants(2) };
  await jobAdmin(source).trigger("tenant-1");
  const { jobs, now } = await overviewFrom(page(source));
  assertEquals(jobs.map((job) => jobTextsOf(job, now).trigger), ["", "Triggered, not yet begun"]);
});

Deno.test("the repetition of a lost run is retrying, and no fault", async () => {
  const store = await tenants(1);
  const last = { ...RUN, attempt: 2, duration: null, outcome: "running" } as const;
  store.texts.set(jobKey("shop", "tenant-0"), formatJob({ plan: null, last, failures: 1 }));
  const overview = await overviewFrom(page({ cluster: "shop", store }));
  assertEquals(jobTextsOf(overview.jobs[0], overview.now).badge, "Retrying, attempt 2");
  assertEquals(verdictOf({ overview, isLost: false }).tone, "good");
});

Deno.test("the log has the failures of jobs that are not shown, and the last commands of any process", async () => {
  const notesOf = async (store: LoggedStore): Promise<string[]> =>
    (await overviewFrom(page({ cluster: "shop", store }), "find=nothing")).notes.map(({ id, text }) => `${id} ${text}`);
  assertEquals(await notesOf(THOUSAND), ["tenant-700 failed on m1"]);
  const store = await tenants(30);
  const admin = jobAdmin({ cluster: "shop", store });
  for (const { name } of await admin.list()) await admin.pause(name);
  for (const verb of ["resume", "trigger", "remove"] as const) await admin[verb]("tenant-9");
  assertEquals(
    (await notesOf(store)).slice(16),
    ["paused", "resumed", "triggered", "removed"].map((done) => `tenant-9 was ${done}`),
  );
});

Deno.test("the page cancels only the run that it names", async () => {
  await using cluster = await troubledCluster();
  const handler = page(cluster.democracy, { actions: true });
  const { startedAt } = (await overviewFrom(handler, "find=stuck")).jobs[0].runs[0];
  for (const [started, status] of [["", 400], [startedAt - 1, 409], [startedAt, 200]]) {
    assertEquals(await post(handler, `deed=cancel&job=stuck&started=${started}`), status);
  }
});

Deno.test("the page cancels a firing between attempts, and retries only the one it names", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const handler = page(fake, { actions: true });
  const work = ({ attempt }) => attempt === 1 && Promise.reject(new Error("no"));
  schedule(fake, "a", "@yearly", work, { retries: 1, backoff: 60_000 });
  await post(handler, "deed=trigger&job=a");
  await fake.advance(5000);
  const [failing] = (await overviewFrom(handler)).jobs;
  assertMatch(jobTextsOf(failing, 0).pending, /^The firing of .* waits for attempt 2$/u);
  const { at, startedAt } = failing.waiting;
  assertEquals(await post(handler, `deed=cancel&job=a&started=${startedAt}`), 200);
  const { jobs: [cancelled] } = await overviewFrom(handler, "find=cancelled");
  assertEquals([cancelled.state, jobTextsOf(cancelled, 0).error], ["failing", "no"]);
  assertMatch(jobTextsOf(cancelled, 0).pending, /^Its remaining attempts were cancelled /u);
  for (const [time, status] of [["", 400], ["1e3", 400], ["9".repeat(400), 409], [at - 1, 409], [at, 200]]) {
    assertEquals(await post(handler, `deed=retry&job=a&at=${time}`), status);
  }
  await fake.advance(5000);
  const [{ state, runs, givenUp }] = (await overviewFrom(handler)).jobs;
  assertEquals([state, runs[0].at, runs[1].isCancelled, givenUp], ["ok", at, true, undefined]);
});

Deno.test("a job whose firings wait behind another's retries is failing, and a runOnce can be paused", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const handler = page(fake, { actions: true });
  const fail = () => Promise.reject(new Error("no"));
  schedule(fake, "a", "* * * * *", fail, { retries: 9, catchUp: "all" });
  runOnce(fake, "b", fail).catch(() => {});
  await fake.advance(200_000);
  await post(handler, "deed=pause&job=b");
  const { jobs, now } = await overviewFrom(handler);
  assertEquals(jobs.map((job) => [job.state, jobTextsOf(job, now).next]), [
    ["failing", "Due 1 min 20 s ago"],
    ["paused", "Calls wait until resumed"],
  ]);
});

Deno.test("a row names the runner of the latest run, and that of an error from another member", () => {
  const textsOf = (...runs) => {
    const { runner, error } = jobTextsOf({ state: "failing", next: null, overdueSince: null, failures: 1, runs }, 9000);
    return [runner, error];
  };
  const failed = { ...RUN, outcome: "failed", error: "down" };
  assertEquals(textsOf(failed), ["on m1", "down"]);
  assertEquals(textsOf({ ...RUN, outcome: "running", runner: "m2" }, failed), [
    "on m2",
    "Earlier attempt: down (on m1)",
  ]);
});
