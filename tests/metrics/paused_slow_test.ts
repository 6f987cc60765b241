/** The gauge `democracy.job.paused` on each member of a cluster. One stale 1 would keep its alert firing. */

import { assertEquals } from "@std/assert";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { instrument, PrometheusText } from "../../src/metrics/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { cluster, refusal, SECOND, through } from "../jobs/scene.ts";
import { quiet } from "../../support/harness/members.ts";
import { Collector } from "./collector.ts";

const YEARLY = "0 0 1 7 *";

/** A member's gauge in Prometheus, or null if it is absent. */
function gaugeOf(member) {
  const text = new PrometheusText(member);
  text.stop();
  const [, value] = /^democracy_job_paused\S* (.*)$/mu.exec(text.render()) ?? [];
  return value === undefined ? null : Number(value);
}

/** Gives a command through the store alone, so that the members must poll for it. */
async function command(scene, verb, name = "report") {
  let isStored = false;
  void jobAdmin({ cluster: "billing", store: scene.jobs })[verb](name).then(() => isStored = true);
  await scene.until(() => isStored);
}

Deno.test("each member follows a pause and a resume, and none that misses the resume reports 1", async () => {
  await using scene = await cluster(5);
  const members = scene.members();
  const [, ineligible, stopped, closed, cutOff] = members;
  await ineligible.update({ eligible: false });
  let isCut = false;
  const parts = members.map((member) => {
    const store = member === cutOff ? through(scene, () => isCut ? refusal() : undefined) : undefined;
    return schedule(member, "report", YEARLY, () => {}, { store });
  });
  const readers = members.map((member) => {
    const reader = new Collector();
    instrument(member, { meterProvider: new MeterProvider({ readers: [reader] }) });
    return reader;
  });
  const expectAfter = async (seconds, values) => {
    await scene.run(seconds * SECOND);
    assertEquals(members.map(gaugeOf), values);
    const observed = await Promise.all(readers.map((reader) => reader.read()));
    assertEquals(observed.map((each) => each.get("democracy.job.paused").dataPoints[0].value), values.map(Number));
  };
  await expectAfter(10, [0, 0, 0, 0, 0]);
  await command(scene, "pause");
  await expectAfter(30, [1, 1, 1, 1, 1]);
  await expectAfter(90, [1, 1, 1, 1, 1]);
  void parts[members.indexOf(stopped)].stop();
  void closed.close();
  isCut = true;
  await expectAfter(5, [1, 1, null, null, 1]);
  await command(scene, "resume");
  await expectAfter(90, [0, 0, null, null, null]);
  isCut = false;
  await expectAfter(30, [0, 0, null, null, 0]);
});

Deno.test("a member that starts during a pause never reports 0, and a long poll leaves no gaps", async () => {
  await using scene = await cluster(2);
  const [old, young] = scene.members();
  const declare = (member) => schedule(member, "report", YEARLY, () => {}, { poll: 180 * SECOND });
  declare(old);
  await scene.run(5 * SECOND);
  await command(scene, "pause");
  declare(young);
  assertEquals(gaugeOf(young), null);
  for (let scrape = 0; scrape < 30; scrape++) {
    await scene.run(15 * SECOND);
    assertEquals(gaugeOf(young), 1);
  }
});

Deno.test("a member that is cut off during a long run stops reporting the pause", async () => {
  await using scene = await cluster(1);
  const [member] = scene.members();
  schedule(member, "report", "*/5 * * * * *", () => scene.network.sleep(600 * SECOND), { patience: 0 });
  await scene.run(10 * SECOND);
  await command(scene, "pause");
  await scene.run(90 * SECOND);
  assertEquals(gaugeOf(member), 1);
  scene.jobs.set({ away: true });
  await scene.run(60 * SECOND);
  assertEquals(gaugeOf(member), null);
});

Deno.test("a paused runOnce has no such gauge, and a fake's schedule has", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  runOnce(fake, "migration", ({ signal }) => new Promise((end) => signal.addEventListener("abort", end)))
    .catch(() => {});
  await jobAdmin(fake).pause("migration");
  await fake.advance(5 * SECOND);
  assertEquals(gaugeOf(fake), null);
  schedule(fake, "report", YEARLY, () => {});
  await jobAdmin(fake).pause("report");
  await fake.advance(3600 * SECOND);
  assertEquals(gaugeOf(fake), 1);
});
