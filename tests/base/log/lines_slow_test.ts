import { assert, assertEquals, assertMatch } from "@std/assert";
import { jobAdmin, runOnce, schedule } from "../../../src/jobs/mod.ts";
import { recordedError } from "../../../src/jobs/records/record.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";

/** Members that share a log, which leaves out `debug`. */
function stage() {
  const network = memoryNetwork({ seed: 1 });
  const [witness, lines] = [network.witness(), []];
  const to = (level) => (text, ...details) => lines.push({ level, text, time: network.now, ...details.at(-1) });
  const logger = { debug() {}, info: to("info"), warn: to("warn"), error: to("error") };
  let hosts = 0;
  const join = (options?) =>
    network.join({ cluster: "shop", source: `10.0.0.${++hosts}:7000`, witness, logger, ...options });
  const about = (subject) => lines.filter(({ event }) => event.startsWith(subject));
  const told = (subject) => about(subject).map(({ level, event }) => `${level} ${event}`);
  return { network, witness, lines, join, about, told, [Symbol.asyncDispose]: () => network[Symbol.asyncDispose]() };
}

const lasting = (subject) => [`warn ${subject}-failed`, `error ${subject}-failed`, `info ${subject}-recovered`];

Deno.test("a deploy logs members and leaders, and nothing of idle jobs or shards", async () => {
  await using s = stage();
  const start = async () => {
    const member = s.join();
    for (let job = 0; job < 20; job++) schedule(member, `job-${job}`, "0 3 * * *", () => {});
    member.spread(["a", "b", "c"], { start() {}, stop() {} });
    await s.network.advance(5000);
    return member;
  };
  const [first] = [await start(), await start()];
  await first.close();
  await s.network.advance(5000);
  const events = ["joined", "leader", "elected", "added", "resigned", "removed"];
  assertEquals(new Set(s.told("")), new Set(events.map((event) => `info ${event}`)));
  assertEquals(s.lines.filter(({ election }) => election), []);
});

Deno.test("each outage of the store is logged when it begins, lasts and ends, whatever the number of jobs", async () => {
  await using s = stage();
  const member = s.join();
  for (let job = 0; job < 5; job++) schedule(member, `job-${job}`, "*/10 * * * * *", () => {});
  await s.network.advance(20_000);
  for (const length of [700_000, 60_000]) {
    s.lines.length = 0;
    s.witness.set({ away: true });
    await s.network.advance(length);
    assertEquals(s.lines.filter(({ event }) => event.endsWith("-recovered")), []);
    s.witness.set({ away: false });
    await s.network.advance(60_000);
    for (const subject of ["witness", "election", "job-store"]) {
      assertEquals(s.told(subject), lasting(subject));
      assert(s.about(`${subject}-failed`).every(({ text }) => text.includes(s.about("witness")[0].reason)), subject);
    }
  }
});

Deno.test("a store that fails for one job does not count as recovered while it answers others", async () => {
  await using s = stage();
  const [member, inner] = [s.join(), s.network.witness()];
  let isLocked = false;
  const store = {
    read: (...call) => inner.read(...call),
    swap: (key, ...rest) =>
      isLocked && key.endsWith("/stuck")
        ? Promise.reject(new Error("fetch failed", { cause: new Error("locked") }))
        : inner.swap(key, ...rest),
  };
  for (const name of ["stuck", "fine"]) schedule(member, name, "*/5 * * * * *", () => {}, { store });
  await s.network.advance(20_000);
  isLocked = true;
  await s.network.advance(200_000);
  isLocked = false;
  await s.network.advance(60_000);
  assertEquals(s.told("job-store"), lasting("job-store"));
  assertEquals(s.about("job-store")[0].reason, "fetch failed: locked");
});

Deno.test("30 s without a candidate are an error, although there is a quorum", async () => {
  await using s = stage();
  const member = s.join({ eligible: false });
  await s.network.advance(29_000);
  assertEquals(s.told("election"), []);
  await s.network.advance(60_000);
  await member.update({ eligible: true });
  await s.network.advance(5000);
  assertEquals(s.told("election"), lasting("election").slice(1));
  assertMatch(s.about("election")[0].text, /^For 30 s now: There is no candidate/u);
});

Deno.test("dropped datagrams get a line when they begin, and when they have stopped", async () => {
  await using s = stage();
  const fixed = { witness: undefined, peers: ["10.0.0.1:7000", "10.0.0.2:7000"] };
  const [, other] = [s.join(fixed), s.join({ ...fixed, cluster: "other" })];
  await s.network.advance(700_000);
  await other.close();
  await s.network.advance(70_000);
  const own = s.about("datagrams").filter(({ cluster }) => cluster === "shop");
  assertEquals(own.map(({ event }) => event.split("-")[1]), ["failed", "failed", "recovered", "recovered"]);
});

Deno.test("a close says once what it waits for, and which runs it aborts", async () => {
  await using s = stage();
  const member = s.join();
  let running = 0;
  const work = ({ signal }) => new Promise((end) => (running++, signal.addEventListener("abort", end)));
  for (let job = 0; job < 7; job++) schedule(member, `export-${job}`, "* * * * *", work);
  await s.network.until(() => running === 7, { within: 100_000 });
  const began = s.network.now;
  await member.close();
  assertEquals(s.told("close"), ["info close-waiting", "info close-finished"]);
  const [{ text, time }] = s.about("close");
  assert(time < began + 3000);
  assertMatch(text, /waits up to 26 s for the job "export-0", .* and 2 more\. .*"patience"/u);
  assertEquals([s.told("run-aborted"), s.about("run-lost").length], [Array(7).fill("warn run-aborted"), 7]);
});

Deno.test("a close waits as long as it says for a job that ignores its signal", async () => {
  await using s = stage();
  const member = s.join({ patience: 10_000 });
  let isRunning = false;
  schedule(member, "export", "* * * * *", () => new Promise(() => isRunning = true));
  await s.network.until(() => isRunning, { within: 100_000 });
  await member.close();
  const [waiting, finished] = s.about("close");
  assertMatch(
    waiting.text,
    /waits up to 35 s for the job "export"\. That time is the job's "patience" plus the member's/u,
  );
  assertMatch(finished.text, /after a wait of 35 s/u);
});

Deno.test("a failure that onError takes is an outcome, and no warning", async () => {
  await using s = stage();
  schedule(s.join(), "sync", "* * * * *", () => Promise.reject("502"), { onError() {} });
  await s.network.until(() => s.about("run-").length > 0, { within: 100_000 });
  assertEquals(s.told("run-"), ["info run-failed"]);
});

Deno.test("each command gets one line in the cluster, and a cancel at once, although the work hangs", async () => {
  await using s = stage();
  const members = [s.join(), s.join()];
  for (const member of members) schedule(member, "sync", "0 0 29 2 *", () => new Promise(() => {}));
  await s.network.advance(20_000);
  s.lines.length = 0;
  for (const verb of ["pause", "resume", "trigger", "cancel"]) {
    await Promise.all([jobAdmin(members[0])[verb]("sync"), s.network.advance(2000)]);
  }
  assertEquals(s.told(""), ["info job-paused", "info job-resumed", "info run-started", "info run-aborted"]);
  await s.network.advance(30_000);
  assertEquals(s.told("run-").slice(2), ["warn run-cancelled"]);
});

Deno.test("a logger that throws stops neither the election nor a job", async () => {
  await using s = stage();
  const fail = () => assert(false, "the log is closed");
  const member = s.join({ logger: { debug: fail, info: fail, warn: fail, error: fail } });
  await Promise.all([runOnce(member, "migrate", () => {}), s.network.advance(10_000)]);
  const [[{ last }]] = await Promise.all([jobAdmin(member).list(), s.network.advance(1000)]);
  assertEquals([member.isLeader(), last.outcome, last.attempt], [true, "succeeded", 1]);
});

Deno.test("a logger that takes every detail for an error still gets its lines", async () => {
  await using s = stage();
  const keep = (text, error) => s.lines.push(error ? error.stack.trim() : text);
  s.join({ logger: { debug: keep, info: keep, warn: keep, error: keep } });
  await s.network.advance(1000);
  assertMatch(s.lines[0], /^Joined shop/u);
});

Deno.test("each member that has warned of refused writes ends that trouble, also if another one writes", async () => {
  await using s = stage();
  const inner = s.network.witness();
  let isReadOnly = false;
  const swap = (...call) => isReadOnly ? Promise.reject(new Error("READONLY")) : inner.swap(...call);
  const store = { read: (...call) => inner.read(...call), swap };
  for (let count = 0; count < 3; count++) schedule(s.join(), "sync", "* * * * *", () => {}, { store });
  for (isReadOnly of [false, true, false]) await s.network.advance(200_000);
  assertEquals(s.told("job-store").sort(), Array(3).fill(lasting("job-store")).flat().sort());
});

Deno.test("a mint that fails is one trouble for all elections", async () => {
  await using s = stage();
  let isDown = true;
  const mint = ({ term }) => isDown ? Promise.reject(new Error("down")) : Promise.resolve(term);
  const member = s.join({ fencing: { mint } });
  for (const name of "abc") member.election(name);
  for (isDown of [true, false]) await s.network.advance(120_000);
  assertEquals(s.told("mint"), lasting("mint"));
});

Deno.test("a long close of the last member is no trouble with the election", async () => {
  await using s = stage();
  const member = s.join();
  const work = ({ signal }) => new Promise((end) => signal.addEventListener("abort", end));
  schedule(member, "export", "* * * * *", work, { patience: 60_000 });
  await s.network.advance(65_000);
  await Promise.all([member.close(), s.network.advance(70_000)]);
  assertEquals([s.told("election"), s.told("close").length], [[], 2]);
});

Deno.test("a recorded error keeps its causes", () => {
  const caused = (message, cause) => recordedError(new Error(message, { cause }));
  const both = new AggregateError([new Error("refused ::1"), new Error("refused 127.0.0.1")]);
  assertEquals(caused("fetch failed", both), "fetch failed: refused ::1: refused 127.0.0.1");
  assertEquals(recordedError(both), "refused ::1: refused 127.0.0.1");
  assertEquals(caused("Cannot: 502", new Error("502")), "Cannot: 502");
  assertEquals(caused("Cannot", { code: "EPIPE" }), "Cannot: EPIPE");
  assertEquals(caused("Cannot", "redis://u:secret@host"), "Cannot: redis://u:***@host");
  assertMatch(caused(`Failed query: ${"x".repeat(999)}`, new Error("deadlock")), /^Failed query: x{271}…: deadlock$/u);
});

Deno.test("the manual lists every event", async () => {
  const read = (path) => Deno.readTextFile(new URL(`../../../${path}`, import.meta.url));
  const [source, page] = await Promise.all([read("src/base/log/events.ts"), read("docs/operating/logging.md")]);
  const names = [...source.matchAll(/^ {2}\| "(.+)"/gmu)].map(([, name]) => name);
  assert(names.length > 30);
  assertEquals(names.filter((name) => !page.includes(`\`${name}\``)), []);
});
