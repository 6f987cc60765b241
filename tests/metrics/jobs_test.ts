import { assert, assertEquals, assertThrows } from "@std/assert";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { Starts } from "../../src/jobs/rules/starts.ts";
import { instrument, PrometheusText } from "../../src/metrics/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { capture } from "../../support/base/process.ts";
import { Collector } from "./collector.ts";

const NAME = 'a\\"} 1 {x="é';
const LABEL = '{democracy_job="a\\\\\\"} 1 {x=\\"é"}';

Deno.test("the metrics follow a job that fails, recovers, is overdue and stops, and its name stays text", async () => {
  await using network = memoryNetwork();
  const store = network.witness();
  const member = network.join({ cluster: "billing", source: "127.0.0.1:7000", peers: [], logger: quiet });
  const text = new PrometheusText(member);
  const reader = new Collector();
  instrument(member, { meterProvider: new MeterProvider({ readers: [reader] }) });
  const valueOf = (name: string): number => {
    const start = `democracy_job_${name}${LABEL} `;
    return Number(text.render().split("\n").find((line) => line.startsWith(start))?.slice(start.length));
  };
  let [fails, runs] = [true, 0];
  const job = schedule(member, NAME, "* * * * *", () => (runs++, fails && Promise.reject(new Error("no"))), { store });
  assertEquals([valueOf("failures"), valueOf("overdue_seconds"), valueOf("duration_seconds")], [0, 0, NaN]);
  await network.advance(200_000);
  assert(runs >= 3);
  assertEquals([valueOf("failures"), valueOf("overdue_seconds")], [runs, 0]);
  fails = false;
  await network.advance(60_000);
  assertEquals(valueOf("failures"), 0);
  store.set({ away: true });
  await network.advance(300_000);
  const overdue = valueOf("overdue_seconds");
  assert(overdue >= 240 && overdue <= 300, `${overdue}`);
  const observed = async (): Promise<unknown> =>
    (await reader.read()).get("democracy.job.overdue")?.dataPoints.map(({ attributes, value }) => [attributes, value]);
  assertEquals(await observed(), [[{ "democracy.job": NAME }, overdue]]);
  await job.stop();
  assertEquals([await observed(), valueOf("overdue_seconds")], [[[{ "democracy.job": NAME }, 0]], NaN]);
});

Deno.test("the metrics count skipped firings, firings that are given up, and runs that overrun", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const text = new PrometheusText(fake);
  const counts = () => text.render().match(/(?<=^democracy_job_)(missed|overruns)_total.*$/gmu);
  const work = ({ signal }) => new Promise((end) => signal.addEventListener("abort", end));
  schedule(fake, "a", "* * * * *", work, { rerun: false });
  await fake.advance(270_000);
  await fake.lose({ election: "job:a" });
  await fake.advance(1000);
  assertEquals(counts(), [
    'missed_total{democracy_job="a",democracy_reason="skipped"} 2',
    'missed_total{democracy_job="a",democracy_reason="given-up"} 1',
    'overruns_total{democracy_job="a"} 1',
  ]);
});

Deno.test("with jitter, a run overruns only if it lasts past the start of the next firing", async () => {
  const starts = new Starts(new Firings("0 * * * *"), "a", 3_000_000);
  const [first, second] = [3_600_000, 7_200_000];
  assert(starts.of(second) > second + 60_000);
  for (const [endsAt, expected] of [[starts.of(second) - 1000, "0"], [starts.of(second) + 1000, "1"]]) {
    await using fake = new FakeDemocracy({ now: first - 1, logger: quiet });
    const end = Promise.withResolvers();
    schedule(fake, "a", "0 * * * *", () => end.promise, { jitter: starts.jitter });
    await fake.advance(endsAt - first);
    end.resolve();
    assertEquals(/^democracy_job_overruns_total\S* (.*)$/mu.exec(new PrometheusText(fake).render())[1], expected);
  }
});

Deno.test("cancelled runs raise no metric that an alert could read", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const work = ({ signal }) => new Promise((end) => signal.addEventListener("abort", end));
  schedule(fake, "a", "* * * * *", work, { retries: 2, catchUp: "all" });
  for (const _ of [1, 2, 3]) {
    await fake.advance(61_000);
    await jobAdmin(fake).cancel("a");
  }
  await fake.advance(30_000);
  const values = new PrometheusText(fake).render().match(/(?<=^democracy_job_(?!duration)\S+ ).*/gmu);
  assertEquals(values, Array(7).fill("0"));
});

Deno.test("PrometheusText refuses the options of instrument at once, and not at the first scrape", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  assertThrows(
    () => new PrometheusText(fake, { attributes: { team: "a" } }),
    TypeError,
    '"attributes" must be a string',
  );
});

Deno.test("importing the metrics, the sidecar or the page does not load the parser of patterns", async () => {
  for (const entry of ["metrics", "sidecar", "ui", "jobs"]) {
    const { ok, stdout } = await capture(Deno.execPath(), ["info", "--json", `src/${entry}/mod.ts`]);
    assert(ok);
    const { roots, modules } = JSON.parse(stdout);
    const loaded = new Set<string>(roots);
    for (const specifier of loaded) {
      for (const { code, isDynamic } of modules.find((each) => each.specifier === specifier)?.dependencies ?? []) {
        // The page lists the cluster's jobs, and loads what that takes when it is first opened.
        if (code !== undefined && !(isDynamic && entry === "ui")) loaded.add(code.specifier);
      }
    }
    assertEquals([...loaded].some((specifier) => specifier.includes("croner")), entry === "jobs", entry);
  }
});
