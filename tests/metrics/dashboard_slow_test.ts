/** Tests that the Grafana dashboard queries exactly the metrics that members export. */

import { assert, assertEquals } from "@std/assert";
import { stringify } from "yaml";
import { runOnce } from "../../src/jobs/mod.ts";
import { DURATIONS, NUMBERS } from "../../src/metrics/catalogue.ts";
import { prometheusName, PrometheusText } from "../../src/metrics/prometheus.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { agreed, STEADY, withCluster } from "../../support/harness/members.ts";
import { capture, ROOT } from "../../support/base/process.ts";
import { until } from "../../support/harness/waiting.ts";
import { toolTest } from "../tools.ts";
import { respell, respellings, scrapes } from "./scrapes.ts";
import { PROMTOOL } from "./service.ts";

interface Panel {
  readonly id: number;
  readonly title: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly targets: readonly { readonly expr: string; readonly legendFormat: string }[];
}

interface Dashboard {
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly query: string }[] };
  readonly annotations: { readonly list: readonly { readonly expr: string }[] };
}

async function readDashboard(): Promise<Dashboard> {
  return JSON.parse(await Deno.readTextFile(`${ROOT}/scripts/operations/grafana.json`));
}

function expressionsOf({ panels, annotations, templating }: Dashboard): readonly string[] {
  return [
    ...panels.flatMap(({ targets }) => targets.map(({ expr }) => expr)),
    ...annotations.list.map(({ expr }) => expr),
    ...templating.list.map(({ query }) => query).filter((query) => query.startsWith("label_values")),
  ];
}

/** Returns the names of the series that an expression queries. */
function namesIn(expression: string): readonly string[] {
  // Strip labels, which appear in braces and in aggregation clauses.
  const bare = expression.replace(/\{[^}]*\}/gu, "").replace(/\b(?:by|without) \([^)]*\)/gu, "")
    .replace(/label_values\(([^,]*),[^)]*\)/gu, "$1");
  return bare.match(/\bdemocracy_\w+/gu) ?? [];
}

Deno.test("the dashboard queries exactly the metrics in the catalogue, in both spellings", async () => {
  const dashboard = await readDashboard();
  const numbers = NUMBERS.map(prometheusName);
  const buckets = DURATIONS.map((metric) => `${prometheusName(metric)}_bucket`);
  const asked = new Set(expressionsOf(dashboard).flatMap(namesIn));
  const names = respellings(await scrapes());
  const exported = new Set([...numbers, ...buckets].flatMap((name) => [name, respell(name, names)]));
  assertEquals([...asked].sort(), [...exported].sort());
});

Deno.test("the dashboard queries only labels that exist", async () => {
  const dashboard = await readDashboard();
  await withCluster(STEADY, async (members) => {
    const leader = await agreed(members);
    leader.election("invoices");
    await runOnce(leader, "report", () => {}, { store: memoryNetwork().witness() });
    const text = new PrometheusText(leader, { "democracy.cluster": "jobs" });
    await until("it has been elected", () => text.render().includes('democracy_reason="elected"'));
    const rendered = text.render();
    text.stop();
    const ofScraper = ["instance", "job", "service", "endpoint"];
    const known = new Set([...ofScraper, ...Array.from(rendered.matchAll(/[{,](\w+)="/gu), ([, label]) => label!)]);
    const legends = dashboard.panels.flatMap(({ targets }) => targets.map(({ legendFormat }) => legendFormat));
    const asked = [
      ...expressionsOf(dashboard).flatMap((expression) => [
        ...Array.from(expression.matchAll(/[{,]\s*(\w+)=~?"/gu), ([, label]) => label!),
        ...Array.from(expression.matchAll(/\b(?:by|without) \(([^)]*)\)/gu), ([, labels]) => labels!.split(", "))
          .flat(),
      ]),
      ...legends.flatMap((legend) => Array.from(legend.matchAll(/\{\{(\w+)\}\}/gu), ([, label]) => label!)),
    ];
    assert(asked.length > 20, "labels should have been found");
    assertEquals(asked.filter((label) => !known.has(label)), [], "labels that no series has");
  });
});

Deno.test("the dashboard's panels have unique ids, and do not overlap", async () => {
  const { panels } = await readDashboard();
  assertEquals(new Set(panels.map(({ id }) => id)).size, panels.length);
  const taken = new Map<string, string>();
  for (const { title, gridPos: { x, y, w, h } } of panels) {
    assert(x + w <= 24, `"${title}" should end within the 24 columns`);
    for (let column = x; column < x + w; column++) {
      for (let row = y; row < y + h; row++) {
        assertEquals(taken.get(`${column} ${row}`), undefined, `"${title}" covers another`);
        taken.set(`${column} ${row}`, title);
      }
    }
  }
});

/** A scenario for `promtool test rules`: each expression has a result, or has none, after ten scrapes like `text`. */
function story(text: string, values: string, expressions: readonly string[], hasResult: boolean): unknown {
  const series = Array.from(text.matchAll(/^(democracy_\w+\{.*\}) \S+$/gmu), ([, series]) => ({ series, values }));
  const tests = expressions.map((expression) => ({
    expr: `count(${expression.replace(/\$__\w*interval/gu, "1m").replaceAll("$cluster", "jobs")}) > bool 0`,
    eval_time: "2m",
    exp_samples: hasResult ? [{ labels: "{}", value: 1 }] : [],
  }));
  return { interval: "15s", input_series: series, promql_expr_test: tests };
}

async function play(stories: readonly unknown[]): Promise<void> {
  const file = await Deno.makeTempFile({ prefix: "democracy_dashboard_", suffix: ".yaml" });
  try {
    await Deno.writeTextFile(file, stringify({ tests: stories }));
    const { ok, stdout, stderr } = await capture("promtool", ["test", "rules", file], { timeout: 60_000 });
    assert(ok, `${stdout}${stderr}`);
  } finally {
    await Deno.remove(file);
  }
}

await toolTest(PROMTOOL, "each query of the dashboard finds data in both spellings", async () => {
  const expressions = expressionsOf(await readDashboard()).filter((each) => !each.startsWith("label_values"));
  await play(Object.values(await scrapes()).map((text) => story(text, "1+1x9", expressions, true)));
});

await toolTest(PROMTOOL, "the dashboard takes the 0 of an ended series for no token and no view", async () => {
  const expressions = expressionsOf(await readDashboard()).filter((each) => /democracy_token|^min by/u.test(each));
  assertEquals(expressions.length, 3);
  await play([story((await scrapes()).exporter, "1x6 0x2", expressions, false)]);
});

await toolTest(PROMTOOL, "the dashboard shows the same if two Services find each member", async () => {
  const expressions = expressionsOf(await readDashboard()).filter((each) => !each.startsWith("label_values"));
  const text = (await scrapes()).exporter;
  // The cluster "jobs" is found through two Services, and "once" through one.
  const copies = [["jobs", "app"], ["jobs", "headless"], ["once", "app"]].map(([cluster, name]) =>
    text.replaceAll('cluster="jobs"', `cluster="${cluster}", job="${name}", service="${name}", endpoint="${name}"`)
  );
  const totals = expressions.flatMap((expression) =>
    ["sum", "count"].map((total) => `${total}(${expression}) == ${total}(${expression.replaceAll("$cluster", "once")})`)
  );
  await play([story(copies.join("\n"), "1+1x9", totals, true)]);
});
