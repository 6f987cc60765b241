/** Runs that another transaction keeps from the fence's row. The database is a function, and time is virtual. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { fence } from "../../src/fence/mod.ts";
import { holderOf } from "../../src/host/work/holder.ts";
import { jobAdmin, JobError, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { EVERY_MINUTE, SECOND, watched } from "./scene.ts";

/** The wall time at which a memory network begins. */
const EPOCH = Date.UTC(2100, 0);
const NEVER = "0 3 29 2 *";
const errorWith = (fields, message = "no row") => Object.assign(new Error(message), fields);
const LOCK_TIMEOUT = errorWith({ code: "55P03" });
const DRIVER_TIMEOUT = new Error("Query read timeout");

/** Calls `fence` on a MariaDB whose first try finds the row locked, and whose second ends in `error`. */
function fenceBehindRival(run, error) {
  const errors = [errorWith({ errno: 1205 }), error];
  const query = (sql) =>
    sql.includes("INSERT") ? Promise.reject(errors.shift()) : Promise.resolve([{ settings: "50 0 MariaDB" }]);
  return fence(query, run, { dialect: "mysql" });
}

/** Members whose work waits for the row for `wait` s, and then gets `error`, until the row is free. Times are in s. */
class LockedRow {
  freeAt = Infinity;
  wait = 5;
  error = LOCK_TIMEOUT;
  options = {};
  hasRival = false;
  /** What the work does with the error of `fence`. */
  onCaught = (error) => Promise.reject(error);
  runs = [];
  events = [];
  network = memoryNetwork();
  #store = this.network.witness();
  #joined = 0;

  constructor(settings = {}) {
    Object.assign(this, settings);
  }

  get now() {
    return Math.round(this.network.now / SECOND);
  }

  /** Adds a member that shares only the jobs' store with the others. Its long `timeout` saves heartbeats. */
  join(declare, options = {}) {
    const logger = { ...quiet, warn: (_, { event }) => this.events.push(event) };
    const source = `127.0.0.${++this.#joined}:1`;
    const member = this.network.join({ cluster: "shop", source, peers: [], broadcast: false, timeout: 10_000, logger });
    const result = declare(member, this.work, { store: this.#store, ...options });
    return { member, result };
  }

  work = async (run) => {
    const entry = { from: this.now, attempt: run.attempt, at: run.at && (run.at - EPOCH) / SECOND };
    this.runs.push(entry);
    if (this.now >= this.freeAt) return void (entry.isPaid = true);
    await this.network.sleep(this.wait * SECOND);
    await (this.hasRival
      ? fenceBehindRival(run, this.error)
      : fence(() => Promise.reject(this.error), run, this.options)).catch(this.onCaught);
  };

  pass(seconds) {
    return this.network.advance(seconds * SECOND);
  }

  /** The time from the start of the first run to that of the last. */
  get span() {
    return this.runs.at(-1).from - this.runs[0].from;
  }

  async [Symbol.asyncDispose]() {
    await this.network[Symbol.asyncDispose]();
  }
}

const once = (member, work, options) => watched(runOnce(member, "a", work, options));
const firing = (pattern) => (member, work, options) => schedule(member, "a", pattern, work, options);

async function triggered(row, options) {
  const { member } = row.join(firing(NEVER), options);
  await row.pass(1);
  await jobAdmin(member).trigger("a");
  return member;
}

Deno.test("a firing outlasts a row that is locked for five minutes, with and without retries", async () => {
  for (const [options, lastAttempt] of [[{}, 3], [{ retries: 14, catchUp: "all" }, 11]]) {
    await using row = new LockedRow({ freeAt: 302 });
    await triggered(row, options);
    await row.pass(360);
    const gaps = row.runs.slice(1).map(({ from }, index) => from - row.runs[index].from - row.wait);
    assertEquals(gaps, [0, ...Array(9).fill(30)]);
    assertEquals([row.runs.at(-1).isPaid, row.runs.at(-1).attempt], [true, lastAttempt]);
    assertEquals(row.events.filter((event) => event !== "configuration"), Array(10).fill("run-lost"));
  }
});

Deno.test("a runOnce gives up a little after the idle limit, also if each run is on a new member", async () => {
  for (const [idleTimeout, restarts, least] of [[undefined, false, 330], [undefined, true, 330], [20_000, false, 50]]) {
    await using row = new LockedRow({ options: { idleTimeout } });
    let { member, result } = row.join(once);
    for (let seen = 0; result.state === "pending" && row.now < 600; await row.pass(10)) {
      if (!restarts || row.runs.length === seen || row.now <= row.runs.at(-1).from + row.wait) continue;
      seen = row.runs.length;
      await row.network.crash(member);
      ({ member, result } = row.join(once));
    }
    assert(result.state instanceof JobError && result.state.message.includes("failed 3 times"), String(result.state));
    assert(row.span > least && row.span < least + 130, `${row.span} s`);
  }
});

Deno.test("a raised idle limit is outlasted too, with longer and longer waits", async () => {
  await using row = new LockedRow({ options: { idleTimeout: 1200 * SECOND }, freeAt: 1200 });
  const { result } = row.join(once);
  await row.pass(1330);
  assertEquals(result.state, "resolved");
  assert(row.runs.length < 26, `${row.runs.length} runs`);
});

Deno.test("a blocked firing has three runs, and then neither holds up nor delays the next", async () => {
  for (const [catchUp, wait, starts] of [["last", 5, [0, 5, 40]], ["none", 0, [0, 0, 30]], ["none", 9, [0, 9, 48]]]) {
    await using row = new LockedRow({ wait, freeAt: 170 });
    row.join(firing(EVERY_MINUTE), { catchUp });
    await row.pass(190);
    const expected = [60, 120].flatMap((at) => starts.map((start) => [at, at + start]));
    assertEquals(row.runs.map(({ at, from }) => [at, from]), [...expected, [180, 180]]);
    assertEquals(row.events.filter((event) => event === "firing-given-up").length, 2);
  }
  // A fourth run would begin at 115 s, and end after the next firing is due.
  await using row = new LockedRow({ wait: 18.2 });
  row.join(firing("*/2 * * * *"), { catchUp: "none" });
  await row.pass(245);
  assertEquals(row.runs.map(({ from }) => from), [120, 138, 186, 240]);
});

Deno.test("a trigger does not wait for a long-blocked firing, and both keep their backoff", async () => {
  await using row = new LockedRow({ wait: 0, freeAt: 400 });
  const { member } = row.join(firing("2 0 * * *"));
  await row.pass(190);
  await jobAdmin(member).trigger("a");
  await row.pass(5);
  assertEquals(new Set(row.runs.map(({ at }) => at)).size, 2);
  await row.pass(250);
  assertEquals(row.runs.filter(({ isPaid }) => isPaid).length, 2);
  assert(row.runs.length <= 22, `${row.runs.length} runs`);
});

Deno.test("without rerun, a blocked run is the firing's last, and a driver's time limit stays a failure", async () => {
  for (const [error, runs] of [[LOCK_TIMEOUT, 1], [DRIVER_TIMEOUT, 2]]) {
    await using row = new LockedRow({ error, hasRival: true });
    await triggered(row, { rerun: false, retries: 1, backoff: SECOND });
    await row.pass(60);
    assertEquals(row.runs.length, runs);
  }
});

Deno.test("without a rival, a driver's time limit is an ordinary failure", async () => {
  await using row = new LockedRow({ error: DRIVER_TIMEOUT });
  const errors = [];
  await triggered(row, { retries: 1, backoff: 50 * SECOND, onError: (error) => errors.push(error) });
  await row.pass(120);
  assertEquals([errors, row.runs.length, row.span], [[DRIVER_TIMEOUT, DRIVER_TIMEOUT], 2, 55]);
});

Deno.test("behind a rival, failures keep their backoff, and the last is repeated until the lock must have ended", async () => {
  await using row = new LockedRow({ error: DRIVER_TIMEOUT, hasRival: true });
  let errors = 0;
  await triggered(row, { retries: 2, backoff: 10 * SECOND, onError: () => errors++ });
  await row.pass(450);
  const gaps = row.runs.slice(1).map(({ from }, index) => from - row.runs[index].from - row.wait);
  assertEquals([gaps.slice(0, 4).map((gap) => Math.round(gap / 10) * 10), errors, row.runs.length], [
    [10, 20, 30, 30],
    13,
    13,
  ]);
});

Deno.test("a failure behind a rival does not begin the firing's blocked time anew", async () => {
  await using row = new LockedRow({ hasRival: true });
  await triggered(row, { retries: 1, backoff: SECOND });
  await row.pass(290);
  row.error = DRIVER_TIMEOUT;
  await row.pass(200);
  assert(row.span > 320 && row.span < 365, `${row.span} s`);
});

Deno.test("a failure behind a rival costs a frequent schedule no firing and no call of onError", async () => {
  await using row = new LockedRow({ error: DRIVER_TIMEOUT, hasRival: true, wait: 1 });
  const reported = [];
  row.join(firing("*/10 * * * * *"), { onError: (_, at) => reported.push((at - EPOCH) / SECOND) });
  await row.pass(55);
  assertEquals([row.runs.map(({ from }) => from), reported], Array(2).fill([10, 20, 30, 40, 50]));
});

Deno.test("work that catches a driver's time limit and returns has succeeded", async () => {
  for (const hasRival of [false, true]) {
    await using row = new LockedRow({ error: DRIVER_TIMEOUT, hasRival, onCaught() {} });
    const { result } = row.join(once);
    await row.pass(10);
    assertEquals([result.state, row.runs.length], ["resolved", 1]);
  }
});

Deno.test("a firing outlasts a rival even if a failed rollback replaces the fence's error", async () => {
  const onCaught = () => Promise.reject(new Error("ROLLBACK - Connection terminated unexpectedly"));
  await using row = new LockedRow({ error: errorWith({ errno: 1927 }), hasRival: true, onCaught, freeAt: 60 });
  await triggered(row);
  await row.pass(80);
  assertEquals(row.runs.map(({ isPaid }) => isPaid), [undefined, undefined, true]);
});

Deno.test("work that is in its own way gets three runs", async () => {
  for (const error of [LOCK_TIMEOUT, DRIVER_TIMEOUT]) {
    await using row = new LockedRow({ error, hasRival: true });
    const { work } = row;
    // The fence says so once one of the work's transactions has the row.
    row.work = (run) => (holderOf(run).setConflict(), work(run));
    const { result } = row.join(once);
    await row.pass(70);
    assertEquals([row.runs.length, result.state instanceof JobError], [3, true]);
  }
});

Deno.test("a fake member, which skips all waits, gives a blocked job three runs", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  let runs = 0;
  const work = (run) => ++runs > 3 || fence(() => Promise.reject(LOCK_TIMEOUT), run);
  await assertRejects(() => runOnce(fake, "a", work), JobError, "3 times");
});

Deno.test("every report of a wait for the row is known, however a library wraps it", async () => {
  const wrappers = [
    (error) => error,
    (cause) => new Error("Failed query", { cause }),
    (original) => errorWith({ original }, original.message),
    (cause) => errorWith({ code: "P2010", meta: { driverAdapterError: { cause } } }, cause.message),
  ];
  const codes = (...list) => list.map((code) => errorWith(typeof code === "number" ? { errno: code } : { code }));
  const reports = [
    ["postgres", true, codes("40001", "40P01", "55P03", "57014", "P2028", "P2034")],
    ["mysql", true, codes(1020, 1205, 1213, "P2028")],
    ["postgres", false, [...codes("25P04", "ECONNRESET", "42601"), DRIVER_TIMEOUT]],
  ];
  await using fake = new FakeDemocracy({ logger: quiet });
  await fake.elect();
  await fake.lead(async (lead) => {
    for (const [dialect, isConflict, errors] of reports) {
      for (const error of errors.flatMap((each) => wrappers.map((wrap) => wrap(each)))) {
        let found = false;
        holderOf(lead).setConflict = () => found = true;
        assertEquals(await assertRejects(() => fence(() => Promise.reject(error), lead, { dialect })), error);
        assertEquals(found, isConflict, Deno.inspect(error));
      }
    }
  });
});
