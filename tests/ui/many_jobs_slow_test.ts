/** Tests that the page and the metrics leave nothing out when finished jobs have piled up. */

import { assertEquals } from "@std/assert";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { instrument, PrometheusText } from "../../src/metrics/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { JOBS_SHOWN } from "../../src/ui/page/overview.ts";
import { Collector } from "../metrics/collector.ts";
import { quiet } from "../../support/harness/members.ts";
import { overviewFrom } from "./troubled_cluster.ts";

Deno.test("beside 2500 finished jobs, the page and Prometheus have every job, and OpenTelemetry the others", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const releases = Array.from({ length: 2500 }, (_, index) => `release-${index}`);
  for (const name of releases) await runOnce(fake, name, () => {});
  schedule(fake, "weekly", "1 0 * * *", () => Promise.reject(new Error("no")));
  await fake.advance(70_000);
  const names = ["weekly", ...releases];

  const handler = page(fake);
  const { total, faults } = await overviewFrom(handler);
  assertEquals([total, faults], [names.length, [{ fault: "failing", count: 1, names: ["weekly"] }]]);
  const listed = [];
  for (let offset = 0; offset < total; offset += JOBS_SHOWN) {
    listed.push(...(await overviewFrom(handler, `offset=${offset}`)).jobs.map(({ name }) => name));
  }
  assertEquals(listed, names);
  assertEquals((await overviewFrom(handler, "find=done")).found, releases.length);

  const series = new PrometheusText(fake).render().matchAll(/^democracy_job_failures\{democracy_job="(.*)"\}/gmu);
  assertEquals([...series].map(([, name]) => name), ["weekly", ...releases.toSorted()]);

  const collect = async (views) => {
    const reader = new Collector();
    instrument(fake, { meterProvider: new MeterProvider({ readers: [reader], views }) });
    const { dataPoints } = (await reader.read()).get("democracy.job.failures");
    return new Map(dataPoints.map(({ attributes, value }) => [attributes["democracy.job"], value]));
  };
  assertEquals((await collect([])).get("weekly"), 1);
  const view = { instrumentName: "democracy.job.*", aggregationCardinalityLimit: 10_000 };
  assertEquals((await collect([view])).size, names.length);
});
