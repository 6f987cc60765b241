/**
 * Metrics for OpenTelemetry and Prometheus. The main entry point does not load this module.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { PROMETHEUS_CONTENT_TYPE, PrometheusText } from "@polis/democracy/metrics";
 * import { local } from "@polis/democracy/witness";
 *
 * await using democracy = new Democracy(local("exports"));
 * const metrics = new PrometheusText(democracy, { "democracy.cluster": "exports" });
 * const response = new Response(metrics.render(), { headers: { "content-type": PROMETHEUS_CONTENT_TYPE } });
 * console.log(response.status);
 * metrics.stop();
 * ```
 *
 * @module
 */

export type { Attributes } from "./catalogue.ts";
export { instrument, type InstrumentOptions } from "./instrument.ts";
export { PROMETHEUS_CONTENT_TYPE, PrometheusText } from "./prometheus.ts";
