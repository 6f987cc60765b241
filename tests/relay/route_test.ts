/** When a member uses its witness's thread, in virtual time. */

import { assertEquals } from "@std/assert";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { bearableLag } from "../../src/relay/worker/bearable_lag.ts";
import { WitnessRoute } from "../../src/relay/worker/route.ts";

const READ = { type: "witness", ticket: { isWrite: false } };
const NONCE = { type: "nonce", action: "find" };
const write = (expected) => ({ type: "witness", ticket: { isWrite: true }, swap: { expected, next: "next" } });

/** The main thread is blocked, unless `runs` is set. The worker's timers come `late` by that many ms. */
function stage({ isSameStore = false } = {}) {
  const [clock, seen, main, thread] = [new VirtualClock(1), [], [], []];
  let stamp = 0;
  const link = { hasRecord: true, isKnownLineage: (text) => text === "ours" };
  const route = new WitnessRoute({
    clock: { now: () => clock.now(), after: (ms, run) => clock.after(ms + scene.late, run) },
    link,
    stamp: { read: () => stamp },
    bearableLag: () => 2000,
    log: (level) => seen.push(level),
    post(report) {
      if (scene.runs) stamp++;
      if (report.type === "store-warning") seen.push(report.text);
      else if (report.type !== "pulse") main.push(report), seen.push("main");
    },
    onAnswer: ({ text = "none", error, errorKind }) =>
      seen.push(
        errorKind === "split" ? "split" : error === undefined ? text : /blocked/.test(error) ? "blocked" : "error",
      ),
  });
  const port = { postMessage: (sent) => seen.push(sent.id ? thread.push(sent) && "thread" : sent.type) };
  route.thread.wire({ type: "thread-visit", port, isSameStore });
  const reply = (data) => port.onmessage({ data });
  const scene = {
    ...{ route, link, reply, thread, runs: false, late: 0 },
    fromMain: (result) => route.take({ ...main.shift(), ...result }),
    fromThread(result, call = thread.pop()) {
      reply({ type: "answer", call, answer: { ...call, ...result }, record: result.text });
    },
    async expect(ms, expected, call?) {
      if (call) route.send(call);
      await clock.run(ms, () => {});
      assertEquals(seen.splice(0).join(" "), expected);
    },
  };
  return scene;
}

Deno.test("the thread takes over from a lagging main thread, each call has one answer, and a long calm ends it", async () => {
  const { expect, fromMain, fromThread, reply, route } = stage();
  await expect(1900, "main", READ);
  await expect(100, "join thread");
  await expect(5000, "");
  assertEquals(route.waitsFor(), "thread", "a slow start of the thread is not the store's fault");
  reply({ type: "joined" });
  await expect(9000, "");
  assertEquals(route.waitsFor(), "thread", "nor is its slow login");
  await expect(1000, "");
  assertEquals(route.waitsFor(), "store");
  fromThread({ text: "ours" });
  await expect(0, "ours thread", write("ours"));
  await expect(500, "main", write(undefined));
  fromMain({ error: "late" });
  fromMain({ text: "created" });
  await expect(500_000, "created");
  await expect(100, "main thread", READ);
  fromMain({ text: "first" });
  fromThread({ text: "ours" });
  await expect(100_000, "first leave");
});

Deno.test("no thread starts for a slow store, a pause of the whole process, or before the first record", async () => {
  const [slow, paused, fresh] = [stage(), stage(), stage()];
  slow.runs = true;
  paused.late = 8000;
  fresh.link.hasRecord = false;
  for (const { expect } of [slow, paused, fresh]) await expect(9000, "main", READ);
  assertEquals([slow.route.waitsFor(), fresh.route.waitsFor()], ["store", "application"]);
});

Deno.test("a thread that is sure of its store finds or creates the first record, but no later one", async () => {
  const { expect, fromThread, link } = stage({ isSameStore: true });
  link.hasRecord = false;
  await expect(2000, "main join thread", READ);
  fromThread({ text: undefined });
  await expect(0, "none thread", write(undefined));
  fromThread({ text: "ours" });
  link.hasRecord = true;
  await expect(0, "ours thread", READ);
  fromThread({ text: undefined });
  await expect(0, "main blocked main", write(undefined));
});

Deno.test("until the first record, each call asks the thread to check the main thread's destination", async () => {
  const { expect, fromThread, link, reply, route, thread } = stage();
  link.hasRecord = false;
  await expect(5000, "main", READ);
  route.thread.wire({ type: "thread-destination", destination: "there" });
  await expect(100, "join thread");
  await expect(0, "thread", write(undefined));
  assertEquals(thread.map(({ destination }) => destination), ["there", "there"]);
  reply({ type: "store-warning", text: "advice" });
  fromThread({ text: "ours" });
  link.hasRecord = true;
  await expect(0, "advice ours thread", READ);
  assertEquals(thread.at(-1).destination, undefined);
});

Deno.test("a deadline that passes in a block is not blamed on the store", async () => {
  for (
    const late of [{ error: "no answer", errorKind: "overdue" }, { error: "connect ETIMEDOUT", errorKind: "timeout" }]
  ) {
    const [threadless, threaded, calm] = [stage(), stage(), stage()];
    threadless.link.hasRecord = false;
    calm.runs = true;
    for (
      const [scene, sent, said] of [[threadless, "main", "blocked"], [threaded, "main join thread", ""], [
        calm,
        "main",
        "error",
      ]]
    ) {
      await scene.expect(10_000, sent, READ);
      scene.fromMain(late);
      await scene.expect(0, said);
    }
  }
});

Deno.test("what the witness's thread cannot confirm is left to the blocked main thread", async () => {
  const { expect, fromThread } = stage();
  await expect(2000, "main join thread", READ);
  for (const answer of [{ text: undefined }, { text: "theirs" }, { error: "refused" }]) {
    for (const call of [READ, write("ours"), NONCE]) {
      await expect(0, "thread", call);
      fromThread(answer);
      await expect(500, call === NONCE ? "main" : `main ${answer.error ? "error" : "blocked"}`);
    }
  }
});

Deno.test("a thread that cannot run is tried once a minute, with one warning", async () => {
  const { expect, reply, route } = stage();
  await expect(2000, "main join thread", READ);
  for (const said of ["warn", ""]) {
    reply({ type: "failed", reason: "no memory" });
    await expect(59_000, said);
    assertEquals(route.waitsFor(), "application");
    await expect(2000, "join");
  }
});

Deno.test("a long outage does not let an admission lag for longer", () => {
  for (const shortOutage of [15_000, 300_000]) {
    const witness = { config: { shortOutage }, recorded: {} };
    const at = (now) => ({ witness, lease: { startedAt: 0 }, context: { now, config: { timeout: 1000 } } });
    assertEquals([0, 15_000].map((now) => bearableLag(at(now), NONCE)), [5000, 500]);
  }
});

Deno.test("an exit gives the thread all calls at once, and learns whether it reaches this cluster's store", async () => {
  const answers = [];
  for (const report of [{ record: "ours" }, { record: "other" }, { type: "failed", reason: "no memory" }]) {
    const { expect, reply, route } = stage();
    await expect(0, "main", READ);
    route.exit([], (isDone) => answers.push(isDone));
    await expect(0, "join exit thread thread", write("ours"));
    reply({ type: "exit", ...report });
  }
  assertEquals(answers, [true, false, false]);
});

Deno.test("a split reaches the member from either thread, even after the other has answered", async () => {
  const split = { error: 'the record "timeouts" is in two tables', errorKind: "split" };
  const { expect, fromMain, fromThread } = stage();
  await expect(2000, "main join thread", READ);
  fromThread({ text: "ours" });
  fromMain(split);
  await expect(0, "ours split");
  await expect(100, "main thread", READ);
  fromThread(split);
  await expect(0, "split");
});
