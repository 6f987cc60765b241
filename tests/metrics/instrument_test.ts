import { assert, assertEquals, assertGreater, assertLess } from "@std/assert";
import { DataPointType, MeterProvider } from "@opentelemetry/sdk-metrics";
import { DURATIONS, JOB_NUMBERS, NUMBERS, WITNESS_NUMBERS } from "../../src/metrics/catalogue.ts";
import { instrument } from "../../src/metrics/instrument.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";
import { until } from "../../support/harness/waiting.ts";
import { Collector } from "./collector.ts";
import { withLoner } from "./loner.ts";

Deno.test("OpenTelemetry's SDK collects every metric, histograms with exact counts and sums", async () => {
  await withLoner(async (member) => {
    const reader = new Collector();
    const provider = new MeterProvider({ readers: [reader] });
    // The loop keeps ticking, so counting starts somewhere between these two snapshots.
    const first = member.stats().workerLateness;
    const stop = instrument(member, { meterProvider: provider, attributes: { "democracy.cluster": "jobs" } });
    const last = member.stats().workerLateness;
    const total = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);
    await until("it leads and ticks", () => {
      return member.isLeader() && total(member.stats().workerLateness.counts) > total(last.counts) + 5;
    });
    const before = member.stats().workerLateness;
    const metrics = await reader.read();
    const after = member.stats().workerLateness;
    for (const metric of NUMBERS) {
      const { name, unit } = metric;
      assertEquals(
        metrics.get(name)?.descriptor.unit,
        [...WITNESS_NUMBERS, ...JOB_NUMBERS].includes(metric) ? undefined : unit,
        name,
      );
    }
    const leading = metrics.get("democracy.leading");
    assertEquals(leading?.dataPoints.map(({ value, attributes }) => [value, attributes]), [
      [1, { "democracy.cluster": "jobs" }],
    ]);
    const lateness = metrics.get("democracy.tick.lateness");
    assert(lateness?.dataPointType === DataPointType.HISTOGRAM);
    const point = lateness.dataPoints.find(({ attributes }) => attributes["democracy.thread"] === "worker");
    assert(point !== undefined);
    const { count, sum = 0, buckets } = point.value;
    assertEquals(buckets.boundaries, before.upTo.map((ms) => ms / 1000));
    // The loop kept ticking during collection.
    assertGreater(count + 1, total(before.counts) - total(last.counts));
    assertLess(count - 1, total(after.counts) - total(first.counts));
    assertGreater(sum * 1000 + 0.001, total(before.sums) - total(last.sums));
    assertLess(sum * 1000 - 0.001, total(after.sums) - total(first.sums));
    assertEquals(DURATIONS.filter(({ name }) => !metrics.has(name)).map(({ name }) => name), [
      // A member without peers has no heartbeat round trips.
      "democracy.heartbeat.round_trip",
    ]);
    stop();
    await provider.shutdown();
  });
});

Deno.test("it reports to a provider that an older copy of the API has registered", async () => {
  const reader = new Collector();
  const key = Symbol.for("opentelemetry.js.api.1");
  globalThis[key] = { version: "1.3.0", metrics: new MeterProvider({ readers: [reader] }) };
  try {
    await withLoner(async (member) => {
      const stop = instrument(member);
      assert((await reader.read()).has("democracy.leading"));
      stop();
    });
  } finally {
    delete globalThis[key];
  }
});

Deno.test("without a provider it warns, and can be stopped", async () => {
  const { logger, warnings } = logged();
  await using member = new FakeDemocracy({ logger });
  instrument(member, { meterProvider: new MeterProvider() })();
  assertEquals(warnings, []);
  instrument(member)();
  assertEquals(warnings.map((text) => text.includes("after the SDK has started")), [true]);
});
