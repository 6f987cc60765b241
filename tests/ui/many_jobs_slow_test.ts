/** Tests that the page and the metrics leave nothing out when finished jobs have piled up. */

import { assertEquals } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { PrometheusText } from "../../src/metrics/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { JOBS_SHOWN } from "../../src/ui/page/overview.ts";
import { quiet } from "../support/harness/members.ts";
import { overviewFrom } from "./troubled_cluster.ts";

Deno.test("beside 2500 finished jobs, the page and Prometheus have every job", async () => {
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
  assertEquals([...series].map(([, name]) => name), names.toSorted());
});
