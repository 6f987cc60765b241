/**
 * One member's metrics in both spellings.
 *
 * @module
 */

import { PrometheusExporter, PrometheusSerializer } from "@opentelemetry/exporter-prometheus";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { instrument, PrometheusText } from "../../src/metrics/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { agreed, withCluster } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";

/** Prometheus text from `PrometheusText`, and from OpenTelemetry's exporter. */
export type Scrapes = Readonly<Record<"own" | "exporter", string>>;

let scraped: Promise<Scrapes> | undefined;

/** Returns the scrapes of a leader in the cluster `jobs`, with every metric present. */
export function scrapes(): Promise<Scrapes> {
  return scraped ??= scrape();
}

async function scrape(): Promise<Scrapes> {
  const texts = { own: "", exporter: "" };
  await withCluster({ witness: memoryNetwork().witness(), signals: [] }, async (members) => {
    const leader = await agreed(members);
    const attributes = { "democracy.cluster": "jobs" };
    const exporter = new PrometheusExporter({ preventServerStart: true });
    const meterProvider = new MeterProvider({ readers: [exporter] });
    const text = new PrometheusText(leader, attributes);
    instrument(leader, { meterProvider, attributes });
    leader.election("invoices");
    await runOnce(leader, 'report "daily"', () => {});
    schedule(leader, "yearly", "0 0 1 1 *", () => {});
    const samples = (): number[] => {
      const { roundTrips, workerLateness, mainLateness } = leader.stats();
      return [roundTrips, workerLateness, mainLateness].map(({ counts }) => counts.reduce((sum, count) => sum + count));
    };
    const before = samples();
    await until("each histogram has a new sample", () => samples().every((count, place) => count > before[place]!));
    await until("the schedule has read its commands", () => text.render().includes("democracy_job_paused{"));
    texts.own = text.render();
    texts.exporter = new PrometheusSerializer().serialize((await exporter.collect()).resourceMetrics);
    await meterProvider.shutdown();
  });
  return texts;
}

/** Returns the exporter's name for each metric that it spells differently. Metrics are paired by their description. */
export function respellings({ own, exporter }: Scrapes): Map<string, string> {
  const names = (text: string): Map<string, string> =>
    new Map(Array.from(text.matchAll(/^# HELP (\w+) (.*)$/gmu), ([, name, help]) => [help!, name!]));
  const theirs = names(exporter);
  const pairs = Array.from(names(own), ([help, name]) => [name, theirs.get(help) ?? "missing"] as const);
  return new Map(pairs.filter(([name, other]) => name !== other));
}

/** Replaces the project's names in `text` by the exporter's. */
export function respell(text: string, names: ReadonlyMap<string, string>): string {
  return [...names].reduce((result, [name, other]) => result.replaceAll(name, other), text);
}
