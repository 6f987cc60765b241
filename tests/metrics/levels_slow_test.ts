/** Tests that OpenTelemetry's SDK keeps no stale value of a gauge or an up-down counter. */

import { assertEquals, assertGreater } from "@std/assert";
import { AggregationTemporality, DataPointType, MeterProvider } from "@opentelemetry/sdk-metrics";
import { NUMBERS } from "../../src/metrics/catalogue.ts";
import { instrument } from "../../src/metrics/instrument.ts";
import { until } from "../../support/harness/waiting.ts";
import type { Democracy } from "../../mod.ts";
import { Collector } from "./collector.ts";
import { withLoner } from "./loner.ts";

const { CUMULATIVE, DELTA } = AggregationTemporality;
const INVOICES = ["democracy.election.leading invoices", "democracy.elections self"];
const LEADING = ["democracy.leading", "democracy.lease.remaining", "democracy.members leader", "democracy.token"];

/** A store of metrics, which keeps the last value of each series and adds up deltas. */
class Backend {
  readonly reader: Collector;
  readonly #values = new Map<string, number>();

  constructor(temporality: AggregationTemporality) {
    this.reader = new Collector({ aggregationTemporalitySelector: () => temporality });
  }

  /** Collects, and returns the series that are not 0, apart from counters and histograms. */
  async raised(): Promise<string[]> {
    for (const [name, metric] of await this.reader.read()) {
      if (!NUMBERS.some((each) => each.name === name && each.kind !== "counter")) continue;
      const adds = metric.dataPointType === DataPointType.SUM && metric.aggregationTemporality === DELTA;
      for (const { attributes, value } of metric.dataPoints) {
        const series = [name, ...Object.values(attributes)].join(" ");
        this.#values.set(series, Number(value) + (adds ? this.#values.get(series) ?? 0 : 0));
      }
    }
    return [...this.#values].filter(([, value]) => value !== 0).map(([series]) => series).sort();
  }
}

interface Scene {
  readonly member: Democracy;
  readonly meterProvider: MeterProvider;
  readonly stop: () => void;
  /** Asserts which series are not 0 for a cumulative and a delta reader, in two collections each. */
  readonly expect: (series: readonly string[]) => Promise<void>;
}

/** Runs `test` with an instrumented member that leads the default election and `invoices`. */
function withLeader(test: (scene: Scene) => Promise<void>): Promise<void> {
  return withLoner(async (member) => {
    const backends = [new Backend(CUMULATIVE), new Backend(DELTA)];
    const meterProvider = new MeterProvider({ readers: backends.map(({ reader }) => reader) });
    const stop = instrument(member, { meterProvider });
    const expect = async (series: readonly string[]): Promise<void> => {
      for (const backend of [...backends, ...backends]) assertEquals(await backend.raised(), series);
    };
    await until("it leads both", () => member.isLeader() && member.election("invoices").isLeader());
    await expect([...INVOICES, ...LEADING]);
    await test({ member, meterProvider, stop, expect }).finally(() => meterProvider.shutdown());
  });
}

Deno.test("a member that has withdrawn no longer reports that it leads, until it leads again", () =>
  withLeader(async ({ member, expect }) => {
    await member.election("invoices").withdraw();
    await until("it has forgotten the election", () => !("invoices" in member.elections()));
    await expect(LEADING);
    await member.election("invoices").lead(() => {});
    await expect([...INVOICES, ...LEADING]);
  }));

Deno.test("a closed member reports no lead and no token", () =>
  withLeader(async ({ member, expect }) => {
    await member.close();
    await expect(["democracy.elections none", "democracy.members citizen"]);
  }));

Deno.test("stopping sets every series to 0 in the next collection", () =>
  withLeader(async ({ stop, expect }) => {
    stop();
    stop();
    await expect([]);
  }));

Deno.test("stopping leaves no callback that would keep the member in memory", () =>
  withLeader(async ({ member, meterProvider, stop, expect }) => {
    const callbacks = new Set<unknown>();
    const meter = meterProvider.getMeter("@polis/democracy");
    const create = meter.createObservableGauge.bind(meter);
    meter.createObservableGauge = (name, options) => {
      const gauge = create(name, options);
      return {
        addCallback: (callback) => callbacks.add(callback) && gauge.addCallback(callback),
        removeCallback: (callback) => callbacks.delete(callback) && gauge.removeCallback(callback),
      };
    };
    stop();
    instrument(member, { meterProvider })();
    assertEquals(callbacks.size, 0, "before any collection, there is nothing to end");
    const stopAgain = instrument(member, { meterProvider });
    await expect([...INVOICES, ...LEADING]);
    assertGreater(callbacks.size, 0);
    stopAgain();
    await expect([]);
    assertEquals(callbacks.size, 0);
  }));

Deno.test("stopping does not zero a series that another call reports, earlier or later", () =>
  withLeader(async ({ member, meterProvider, stop, expect }) => {
    const stopLater = instrument(member, { meterProvider });
    await expect([...INVOICES, ...LEADING]);
    stopLater();
    await expect([...INVOICES, ...LEADING]);
    stop();
    instrument(member, { meterProvider });
    await expect([...INVOICES, ...LEADING]);
  }));
