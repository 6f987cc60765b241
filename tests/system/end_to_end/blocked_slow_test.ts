/** Members with a witness whose main thread is blocked. `tests/witness/subjects` tries each store. */

import { assertEquals, assertMatch } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { withTraits } from "../../../src/contracts/store_traits.ts";
import { WitnessThread } from "../../../src/relay/main/thread.ts";
import { runOnce } from "../../../src/jobs/mod.ts";
import { ApiClient } from "../../../src/kubernetes/api_client.ts";
import { API_LIMITS } from "../../../src/kubernetes/limits.ts";
import { local } from "../../../src/witness/mod.ts";
import { threadEntry } from "../../../src/witness/thread_entry.ts";
import { FakeApiServer } from "../../kubernetes/fake/api_server.ts";
import { block, BLOCKED, blockUntilLeaders, outlastOutage } from "../../../support/harness/blocked.ts";
import { Command } from "../../../support/harness/command.ts";
import { until } from "../../../support/harness/waiting.ts";

const flagsOf = ({ timeout, outage }) => [`--timeout=${timeout}ms`, `--outage=${outage}ms`];

function stage() {
  const stack = new AsyncDisposableStack();
  const directory = stack.adopt(Deno.makeTempDirSync(), (path) => Deno.remove(path, { recursive: true }));
  const witness = () => local("any", { directory }).witness;
  const join = (cluster, witness, options = BLOCKED) => {
    const lines = [];
    const log = (level) => (text) => lines.push(`${level}: ${text}`);
    const logger = { debug() {}, info: log("info"), warn: log("warn"), error: log("error") };
    const member = new Democracy({ source: "127.0.0.1:0", ...options, cluster, witness, logger, broadcast: false });
    return Object.assign(stack.use(member), { said: () => lines.join("\n") });
  };
  return Object.assign(stack, { directory, witness, join });
}

Deno.test("all members are blocked in a migration: it runs once, and the leader stays and admits a newcomer", async () => {
  await using scene = stage();
  const witness = scene.witness();
  const members = [1, 2, 3].map(() => scene.join("billing", witness));
  // They share the thread, which must outlive the member that started it.
  await members.shift().close();
  await until("both vote", () => members.every((each) => each.leader() && each.quorum().reachable === 2));
  const leader = members.find((each) => each.isLeader());
  const token = leader.token;
  const folder = `${scene.directory}/${[...Deno.readDirSync(scene.directory)][0].name}`;
  const hasThreeVoters = () =>
    [...Deno.readDirSync(folder)].filter(({ name }) => name.startsWith("record."))
      .some(({ name }) => JSON.parse(Deno.readTextFileSync(`${folder}/${name}`)).sets.at(-1).voters.length === 3);
  const runs = [];
  await runOnce(leader, "migration", () => {
    const flags = ["--witness=local:billing", `--witness-directory=${scene.directory}`, ...flagsOf(BLOCKED)];
    scene.adopt(new Command(["join", ...flags]), (command) => command.kill());
    for (let round = 0; round < 5 && !hasThreeVoters(); round++) outlastOutage();
    runs.push(hasThreeVoters());
  });
  assertEquals([runs, leader.token], [[true], token]);
});

Deno.test("members elect a first leader while the main thread is blocked, and blame no witness", async () => {
  await using scene = stage();
  const witness = scene.witness();
  const members = ["keeper", "guest"].map((cluster) =>
    scene.join(cluster, witness, { timeout: BLOCKED.timeout, stallTimeout: 60_000, outage: 120_000 })
  );
  await blockUntilLeaders(...members);
  assertEquals(members.map((each) => each.isLeader()), [true, true]);
  await until("both have said so", () => members.every((each) => /was elected/.test(each.said())));
  for (const each of members) {
    assertEquals(each.said().match(/Cannot (use|write to) the witness|does not take that write/), null);
  }
});

Deno.test("a series of short blocks costs no lead and no warning, while a voter comes and goes", async () => {
  await using scene = stage();
  const witness = scene.witness();
  // Each block outlasts the lease, and together they outlast the outage.
  const times = { timeout: BLOCKED.timeout, outage: 15_000 };
  const [keeper, leader] = ["other", "billing"].map((cluster) => scene.join(cluster, witness, times));
  await until("both lead", () => keeper.isLeader() && leader.isLeader());
  const tokens = [keeper.token, leader.token];
  const flags = ["--witness=local:billing", `--witness-directory=${scene.directory}`, ...flagsOf(times)];
  const peer = scene.adopt(new Command(["join", ...flags]), (command) => command.kill());
  await new Promise((resolve) => leader.on("added", resolve));
  for (let round = 0; round < 3; round++) {
    block(5500);
    if (round === 0) peer.signal("SIGTERM");
    await new Promise((resolve) => setTimeout(resolve));
  }
  assertEquals([keeper.token, leader.token], tokens);
  assertEquals(/could not read/.test(keeper.said() + leader.said()), false);
});

Deno.test("loads and saves that fill one turn of the event loop cause no stall, and keep the witness in use", async () => {
  await using scene = stage();
  const member = scene.join("rooms", scene.witness(), { ...BLOCKED, stallTimeout: 2 * BLOCKED.timeout });
  // Each is shorter than a check of the thread's lag, and together they outlast the outage.
  const names = Array.from({ length: 200 }, (_, n) => `room-${n}`);
  const step = () => block(50);
  const { promise, resolve } = Promise.withResolvers();
  let [loads, starts] = [promise, 0];
  const shards = member.spread(names, { start: () => (starts++, loads = loads.then(step)), stop: step });
  await until("all shards load", () => starts === names.length && member.isLeader());
  const { token } = member;
  resolve();
  await loads;
  assertEquals([shards.owned().length, member.token], [names.length, token]);
  await shards.close();
  assertEquals([starts, member.token], [names.length, token]);
});

Deno.test("where no thread can confirm the record, a block ends the lead and is named as the cause", async () => {
  await using scene = stage();
  const inner = scene.witness();
  const other = `${scene.directory}/other`;
  const threaded = (entry) => withTraits(scene.witness(), { thread: new WitnessThread(entry, { directory: other }) });
  const wrapped = scene.join("wrapped", { ...inner, read: (key, signal) => inner.read(key, signal) });
  const dead = scene.join("dead", threaded(() => "data:text/javascript,throw new Error('no driver')"));
  const astray = scene.join("astray", threaded(threadEntry));
  const members = [wrapped, dead, astray];
  await until("all lead", () => members.every((each) => each.isLeader()) && /cannot run.*no driver/.test(dead.said()));
  assertMatch(wrapped.said(), /^warn: .*blocked for less than 6105 ms, although "stallTimeout" is 60000/m);
  const leads = [];
  await runOnce(wrapped, "migration", ({ attempt, remaining }) => {
    if (attempt > 1) return leads.push("again");
    outlastOutage();
    leads.push(...members.map((each) => each.isLeader()));
    leads.push(remaining() > 0);
  });
  assertEquals(leads, [false, false, false, false, "again"]);
  assertMatch(wrapped.said(), /lease has ended while the main thread was blocked/);
  for (const each of [wrapped, dead]) {
    await until(
      "the block is named",
      () => /could not read its witness, because the main thread/.test(each.said()),
    );
  }
  await until("the other store is named", () => /thread does not find this cluster's record/.test(astray.said()));
  assertEquals([...Deno.readDirSync(scene.directory)].filter(({ name }) => name === "other"), []);
});

Deno.test("a member with default times starts no thread while its modules load, and a short outage alone is worth no warning", async () => {
  await using scene = stage();
  const thread = new WitnessThread(threadEntry, { directory: scene.directory });
  const witness = withTraits(scene.witness(), { thread });
  const usual = scene.join("usual", witness, {});
  await usual.ready;
  block(1500);
  await until("it leads", () => usual.isLeader());
  block(4000);
  assertEquals([thread.isRunning, /stallTimeout/.test(usual.said())], [false, false]);
  const patient = scene.join("patient", witness, { stallTimeout: 11_000 });
  await until("it runs", () => thread.isRunning);
  await patient.close();
  await until("it has ended", () => !thread.isRunning);
  const short = scene.join("short", { read: witness.read, swap: witness.swap }, { outage: 3000 });
  assertMatch(short.said(), /^info: .*less than 203\d ms/);
});

Deno.test("a block does not count against the time in which a watch of Kubernetes must open", async () => {
  await using api = await FakeApiServer.start();
  const { signal } = new AbortController();
  const events = new ApiClient(api.options).watch({ path: "/api/v1/namespaces/shop/endpoints", signal }, 60);
  const first = events.next();
  block(API_LIMITS.request);
  await Promise.race([first, api.until(() => api.requests("watch").length > 0)]);
  api.send({ type: "BOOKMARK" });
  assertEquals((await first).value, { type: "BOOKMARK" });
  await events.return();
});
