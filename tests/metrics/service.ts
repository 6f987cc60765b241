/**
 * Real members in virtual time, and the shipped alerts that their metrics fire.
 *
 * @module
 */

import { assert } from "@std/assert";
import { PrometheusText } from "../../src/metrics/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { capture, ROOT } from "../../support/base/process.ts";

export const PROMTOOL = { program: "promtool", probe: ["--version"], debian: "prometheus" };
/** Seconds between scrapes. */
export const PERIOD = 15;

/** Members with a witness, whose metrics are scraped while time passes. */
export class Service {
  network = memoryNetwork();
  scrapes = [];
  witness = this.network.witness();
  #texts = new Map();
  #hosts = 0;

  start(count, options) {
    return Array.from({ length: count }, () => {
      const source = `10.0.0.${++this.#hosts}:7000`;
      const member = this.network.join({ cluster: "shop", source, witness: this.witness, ...options });
      this.#texts.set(member, new PrometheusText(member, { "democracy.cluster": "shop", "instance": source }));
      return member;
    });
  }

  /** The members that have not been stopped. */
  get members() {
    return [...this.#texts.keys()];
  }

  stop(member) {
    this.#texts.delete(member);
    return member.close();
  }

  async run(seconds) {
    for (let passed = 0; passed < seconds; passed += PERIOD) {
      await this.network.advance(PERIOD * 1000);
      const text = Array.from(this.#texts.values(), (each) => each.render()).join("");
      this.scrapes.push(new Map(text.match(/^democracy.*$/gmu).map((line) => line.split(" "))));
    }
  }
}

/** Checks that exactly the alerts `fired` have fired at some time, and that `firing` still do at the last scrape. */
export async function assertAlerts({ scrapes }, { fired = [], firing = fired }) {
  const expect = (query, alerts) => ({
    expr: `group by (alertname) (${query})`,
    eval_time: `${(scrapes.length - 1) * PERIOD}s`,
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="Democracy${alert}"}`, value: 1 })),
  });
  const tests = [{
    interval: `${PERIOD}s`,
    input_series: Array.from(new Set(scrapes.flatMap((scrape) => [...scrape.keys()])), (series) => ({
      series,
      values: scrapes.map((scrape) => scrape.get(series) ?? "stale").join(" "),
    })),
    promql_expr_test: [
      expect('count_over_time(ALERTS{alertstate="firing"}[1h])', fired),
      expect('ALERTS{alertstate="firing"}', firing),
    ],
  }];
  const rules = `${ROOT}/scripts/operations/democracy.rules.yaml`;
  const file = await Deno.makeTempFile({ prefix: "democracy_alerts_", suffix: ".json" });
  try {
    await Deno.writeTextFile(file, JSON.stringify({ rule_files: [rules], evaluation_interval: `${PERIOD}s`, tests }));
    const { ok, stdout, stderr } = await capture("promtool", ["test", "rules", file], { timeout: 60_000 });
    assert(ok, stdout + stderr);
  } finally {
    await Deno.remove(file);
  }
}
