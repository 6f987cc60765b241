/**
 * A reader for OpenTelemetry's SDK.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { type MetricData, MetricReader } from "@opentelemetry/sdk-metrics";

/** Collects metrics on demand. */
export class Collector extends MetricReader {
  async read(): Promise<Map<string, MetricData>> {
    const { resourceMetrics, errors } = await this.collect();
    assertEquals(errors, []);
    const metrics = resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics);
    return new Map(metrics.map((metric) => [metric.descriptor.name, metric]));
  }

  protected onForceFlush(): Promise<void> {
    return Promise.resolve();
  }

  protected onShutdown(): Promise<void> {
    return Promise.resolve();
  }
}
