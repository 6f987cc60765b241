import { assert, assertEquals, assertGreater } from "@std/assert";
import { parse, stringify } from "yaml";
import { PrometheusText } from "../../src/metrics/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { capture, ROOT } from "../../support/base/process.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { ifFull } from "../../support/base/full_run.ts";
import { toolTest } from "../tools.ts";
import { respell, respellings, scrapes } from "./scrapes.ts";
import { PROMTOOL } from "./service.ts";

const RULES = `${ROOT}/scripts/operations/democracy.rules.yaml`;
const STORIES = `${ROOT}/tests/metrics/alert_stories.yaml`;
const PAUSE_STORIES = `${ROOT}/tests/metrics/pause_stories.yaml`;

/** Runs `test` in a directory with the documented files, under their documented names, and the alert test cases. */
async function withFiles(test: (folder: string) => Promise<void>): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_promtool_" });
  try {
    await Deno.writeTextFile(`${folder}/prometheus.yaml`, await docBlock("yaml", "rule_files:"));
    await Deno.copyFile(RULES, `${folder}/democracy.rules.yaml`);
    await Deno.copyFile(STORIES, `${folder}/alert_stories.yaml`);
    await Deno.copyFile(PAUSE_STORIES, `${folder}/pause_stories.yaml`);
    await test(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

async function promtool(cwd: string, ...args: readonly string[]): Promise<string> {
  const { ok, stdout, stderr } = await capture("promtool", args, { cwd, timeout: 60_000 });
  assert(ok, `promtool ${args.join(" ")}:\n${stdout}${stderr}`);
  return stdout;
}

await toolTest(PROMTOOL, "promtool accepts the documented configuration and rules", async () => {
  await withFiles(async (folder) => {
    await promtool(folder, "check", "config", "prometheus.yaml");
    await promtool(folder, "check", "rules", "--lint=all", "--lint-fatal", "democracy.rules.yaml");
  });
});

await toolTest(PROMTOOL, "promtool fires each of the documented alerts only when it should", async () => {
  await withFiles(async (folder) => {
    await promtool(folder, "test", "rules", "alert_stories.yaml", "pause_stories.yaml");
  });
});

await ifFull(toolTest)(PROMTOOL, "the alerts fire alike with the names of OpenTelemetry's exporter", async () => {
  const stories = respell(await Deno.readTextFile(STORIES), respellings(await scrapes()));
  await withFiles(async (folder) => {
    await Deno.writeTextFile(`${folder}/alert_stories.yaml`, stories);
    await promtool(folder, "test", "rules", "alert_stories.yaml");
  });
});

Deno.test("the manual lists the names that OpenTelemetry's exporter spells differently", async () => {
  const page = await Deno.readTextFile(`${ROOT}/docs/operating/metrics.md`);
  const rows = page.matchAll(/^\| `(democracy_\w+)` +\| `(democracy_\w+)` +\|$/gmu);
  assertEquals(new Map(Array.from(rows, ([, name, other]) => [name!, other!])), respellings(await scrapes()));
});

await toolTest(PROMTOOL, "promtool finds no problems in a member's metrics", async () => {
  const file = await Deno.makeTempFile({ prefix: "democracy_", suffix: ".prom" });
  try {
    await Deno.writeTextFile(file, (await scrapes()).own);
    const check = await capture("sh", ["-c", 'promtool check metrics < "$1"', "sh", file], { timeout: 60_000 });
    assertEquals([check.ok, check.stdout, check.stderr], [true, "", ""]);
  } finally {
    await Deno.remove(file);
  }
});

/** Scrapes members with a witness every 15 s of virtual time. It answers for six minutes, and then fails for one. */
async function scrapeFleet(size: number): Promise<{ series: string; values: string }[]> {
  await using network = memoryNetwork();
  const witness = network.witness();
  const peers = Array.from({ length: size }, (_, index) => `10.0.0.${index + 1}:7000`);
  const texts = peers.map((source) => network.join({ source, peers, witness })).map((member) =>
    new PrometheusText(member, { "democracy.cluster": "jobs", "instance": member.id })
  );
  await network.advance(5000);
  const series = new Map<string, string[]>();
  for (let scrape = 0; scrape <= 28; scrape++) {
    for (const [, name, value] of texts.map((text) => text.render()).join("").matchAll(/^(\w+\{.*\}) (\S+)$/gmu)) {
      series.set(name!, Object.assign(series.get(name!) ?? [], { [scrape]: value }));
    }
    witness.set({ away: scrape >= 24 });
    await network.advance(15_000);
  }
  return Array.from(series, ([series, values]) => ({ series, values: Array.from(values, (v) => v ?? "_").join(" ") }));
}

await toolTest(PROMTOOL, "one or two members with a witness raise no alert until it is away", async () => {
  const story = async (size: number, alerts: readonly string[]): Promise<unknown> => ({
    interval: "15s",
    input_series: await scrapeFleet(size),
    promql_expr_test: [
      // This includes alerts that are only pending.
      { expr: "count_over_time(ALERTS[6m])", eval_time: "6m", exp_samples: [] },
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: "7m",
        exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
      },
    ],
  });
  const tests = [
    await story(1, ["DemocracyWitnessAway", "DemocracyNoLeader"]),
    await story(2, ["DemocracyWitnessAway"]),
  ];
  await withFiles(async (folder) => {
    const file = { rule_files: ["democracy.rules.yaml"], evaluation_interval: "15s", tests };
    await Deno.writeTextFile(`${folder}/fleet.yaml`, stringify(file));
    await promtool(folder, "test", "rules", "fleet.yaml");
  });
});

interface Rules {
  readonly groups: readonly { readonly rules: readonly { readonly alert?: string; readonly expr: string }[] }[];
}

interface Stories {
  readonly tests: readonly {
    readonly alert_rule_test: readonly { readonly alertname: string; readonly exp_alerts?: readonly unknown[] }[];
  }[];
}

Deno.test("the documented alerts query exported metrics, and each has a scenario and a remedy", async () => {
  const { groups: [group] } = parse(await Deno.readTextFile(RULES)) as Rules;
  assert(group !== undefined);
  const tests = [STORIES, PAUSE_STORIES].flatMap((file) => (parse(Deno.readTextFileSync(file)) as Stories).tests);
  const told = tests.flatMap(({ alert_rule_test }) => alert_rule_test);
  const rendered = Object.values(await scrapes()).join("");
  const page = await Deno.readTextFile(`${ROOT}/docs/operating/metrics.md`);
  for (const { alert, expr } of group.rules) {
    for (const [name] of expr.matchAll(/\bdemocracy_\w+\b(?!:)/gu)) {
      assert(rendered.includes(`\n${name}{`) || rendered.includes(`${name}="`), name);
    }
    for (const [, labels = ""] of expr.matchAll(/\{([^}]*)\}/gu)) {
      for (const [, label, values = ""] of labels.matchAll(/(\w+)=~?"([^"]*)"/gu)) {
        for (const value of values.split("|")) assert(rendered.includes(`${label}="${value}"`), `${label} ${value}`);
      }
    }
    if (alert === undefined) continue;
    assert(page.includes(`\`${alert.replace("Democracy", "")}\``), `docs/operating/metrics.md should list ${alert}`);
    const stories = told.filter(({ alertname }) => alertname === alert);
    assertGreater(stories.filter(({ exp_alerts = [] }) => exp_alerts.length > 0).length, 0, `${alert} fires`);
    assertGreater(stories.filter(({ exp_alerts = [] }) => exp_alerts.length === 0).length, 0, `${alert} is silent`);
  }
});
