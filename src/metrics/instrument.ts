/**
 * Reports a member's metrics to OpenTelemetry. This loads no copy of `@opentelemetry/api`, because a copy ignores a
 * provider that an older copy has registered. The public types do not name that package, so that users do not need it.
 *
 * @module
 */

import type { Meter, Observable, ObservableCallback } from "@opentelemetry/api";
import type { Democracy } from "../api/democracy.ts";
import { telemetry } from "../base/tracing.ts";
import { memberOf } from "../host/door.ts";
import {
  type Attributes,
  DURATIONS,
  type DurationsMetric,
  type NumberMetric,
  NUMBERS,
  type Source,
} from "./catalogue.ts";
import { LeaderChanges } from "./leader_changes.ts";
import { Levels } from "./levels.ts";

const NO_PROVIDER = "instrument() reports nothing, because OpenTelemetry has no global meter provider. Call it after " +
  'the SDK has started, or pass "meterProvider"';

/** Options for {@linkcode instrument}. */
export interface InstrumentOptions {
  /**
   * The OpenTelemetry `MeterProvider` to use. A global provider may come from any version 1 of `@opentelemetry/api`.
   *
   * @default The global provider, which must already be registered
   */
  readonly meterProvider?: { getMeter(name: string): object };
  /**
   * Attributes added to every data point, such as `{ "democracy.cluster": "jobs" }`.
   *
   * @default {}
   */
  readonly attributes?: Attributes;
}

/**
 * Reports a member's metrics to OpenTelemetry: leader changes by reason, leadership, token, lease, members, heartbeat
 * round trips, timer lateness, datagrams, the witness and jobs. Call it after setting up the SDK. Without a provider,
 * it logs a warning and reports nothing.
 *
 * @param democracy The member to observe.
 * @param options The meter provider and common attributes.
 * @returns A function that stops reporting. The next collection sets every gauge and up-down counter to 0.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { instrument } from "@polis/democracy/metrics";
 * import { local } from "@polis/democracy/witness";
 *
 * await using democracy = new Democracy(local("imports"));
 * const stop = instrument(democracy, { attributes: { "democracy.cluster": "imports" } });
 * await democracy.ready;
 * stop();
 * ```
 */
export function instrument(democracy: Democracy, options: InstrumentOptions = {}): () => void {
  const { meterProvider = telemetry().metrics, attributes = {} } = options;
  if (meterProvider === undefined) {
    memberOf(democracy)?.log("warn", "configuration", NO_PROVIDER);
    return (): void => {};
  }
  const meter = meterProvider.getMeter("@polis/democracy") as Meter;
  const changes = new LeaderChanges(democracy);
  const source: Source = { democracy, changes: changes.counts };
  const reports = NUMBERS.map((metric) => report(meter, metric, source, attributes));
  const replays = DURATIONS.map((metric) => replayer(meter, metric, source, attributes));
  // The callbacks for the histograms must run at each collection, so they must belong to some observable. Any will do.
  const [carrier] = reports;
  for (const replay of replays) carrier?.observable.addCallback(replay);
  return (): void => {
    for (const { stop } of reports) stop();
    for (const replay of replays) carrier?.observable.removeCallback(replay);
    changes.stop();
  };
}

interface Report {
  readonly observable: Observable;
  readonly stop: () => void;
}

/**
 * Reports a metric at each collection, until `stop` is called. After that, a gauge or a sum is reported one last time,
 * as 0, because the SDK would otherwise repeat its last value for ever (see `levels.ts`).
 */
function report(meter: Meter, metric: NumberMetric, source: Source, common: Attributes): Report {
  const observable = createObservable(meter, metric);
  const levels = metric.kind === "counter" ? undefined : new Levels(meter, metric.name);
  let isStopped = false;
  const remove = (): void => observable.removeCallback(observe);
  const observe: ObservableCallback = (result): void => {
    const read = isStopped ? [] : metric.read(source);
    const points = read.map(({ attributes, value }) => ({ attributes: { ...common, ...attributes }, value }));
    for (const { attributes, value } of levels?.next(points) ?? points) result.observe(value, attributes);
    // Remove this callback only after the SDK's loop over its callbacks has ended. A removal during that loop would
    // make the SDK skip the next callback.
    if (isStopped) queueMicrotask(remove);
  };
  observable.addCallback(observe);
  const stop = (): void => {
    isStopped = true;
    if (levels === undefined || levels.isEmpty) remove();
  };
  return { observable, stop };
}

function createObservable(meter: Meter, { name, kind, unit, description }: NumberMetric): Observable {
  switch (kind) {
    case "counter":
      return meter.createObservableCounter(name, { unit, description });
    case "sum":
      return meter.createObservableUpDownCounter(name, { unit, description });
    case "gauge":
      return meter.createObservableGauge(name, { unit, description });
  }
}

/**
 * Emulates an observable histogram, which OpenTelemetry lacks. The member keeps only a count and a sum for each bucket.
 * The returned callback runs at each collection, before the SDK reads its histograms. For every sample that a bucket
 * has gained since the last call, it records the mean of those new samples. That keeps the buckets, the count and the
 * sum exact.
 */
function replayer(meter: Meter, metric: DurationsMetric, source: Source, common: Attributes): () => void {
  const { name, unit, description } = metric;
  let before = metric.read(source);
  const bounds = (before[0]?.durations.upTo ?? []).map((ms) => ms / 1000);
  const histogram = meter.createHistogram(name, { unit, description, advice: { explicitBucketBoundaries: bounds } });
  return (): void => {
    const now = metric.read(source);
    for (const [index, { attributes, durations }] of now.entries()) {
      const old = before[index]?.durations;
      for (const [bucket, count] of durations.counts.entries()) {
        const times = count - (old?.counts[bucket] ?? 0);
        const sum = (durations.sums[bucket] ?? 0) - (old?.sums[bucket] ?? 0);
        const mean = Math.min(sum / times / 1000, bounds[bucket] ?? Number.POSITIVE_INFINITY);
        for (let time = 0; time < times; time++) histogram.record(mean, { ...common, ...attributes });
      }
    }
    before = now;
  };
}
