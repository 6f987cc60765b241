/** A job that has ended on a member learns nothing more, so its duration there must not grow. */

import { assertEquals, assertGreater } from "@std/assert";
import { jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { PrometheusText } from "../../src/metrics/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

async function pair(network) {
  const witness = network.witness();
  const members = [1, 2].map((host) =>
    network.join({ cluster: "shop", source: `10.0.0.${host}:7000`, witness, logger: quiet })
  );
  await network.advance(5000);
  return members;
}

/** The gauges of a member's only job, by the end of their names. */
function gaugesOf(member) {
  const text = new PrometheusText(member);
  text.stop();
  const samples = text.render().matchAll(/^democracy_job_(\w+)(?<!_total)\{.*\} (\S+)$/gmu);
  return Object.fromEntries(Array.from(samples, ([, name, value]) => [name, Number(value)]));
}

Deno.test("a member that has stopped waiting for another's runOnce reports no duration", async () => {
  await using network = memoryNetwork();
  const [runner, waiter] = await pair(network);
  void runOnce(runner, "index", () => network.sleep(20_000));
  await network.advance(5000);
  const wait = new AbortController();
  runOnce(waiter, "index", () => {}, { signal: wait.signal }).catch(() => {});
  await network.advance(5000);
  assertGreater(gaugesOf(waiter).duration_seconds, 5);
  wait.abort();
  await network.advance(60_000);
  assertEquals(gaugesOf(waiter), { overdue_seconds: 0, failures: 0, undone: 0 });
  assertEquals(gaugesOf(runner).duration_seconds, 20);
});

Deno.test("a rejected runOnce keeps its failures and its duration until that member calls it again", async () => {
  await using network = memoryNetwork();
  const [first, second] = await pair(network);
  const fail = () => network.sleep(2000).then(() => Promise.reject(new Error("away")));
  for (const member of [first, second]) runOnce(member, "backfill", fail).catch(() => {});
  await network.advance(60_000);
  void runOnce(first, "backfill", () => {});
  await network.advance(60_000);
  assertEquals(gaugesOf(first).failures, 0);
  assertEquals(gaugesOf(second), { overdue_seconds: 0, failures: 3, undone: 0, duration_seconds: 2 });
  assertEquals(jobsOf(second)[0].last.outcome, "failed");
  void runOnce(second, "backfill", fail);
  await network.advance(5000);
  assertEquals(gaugesOf(second).failures, 0);
});

Deno.test("a schedule that has ended with its only member still becomes overdue", async () => {
  await using network = memoryNetwork();
  const [member] = await pair(network);
  schedule(member, "report", "* * * * *", () => {});
  await network.advance(90_000);
  void member.close();
  await network.advance(180_000);
  assertGreater(gaugesOf(member).overdue_seconds, 60);
});
