/**
 * Monitoring agents, each set to report to a mock collector, without telemetry or cloud detection.
 *
 * @module
 */

/** How an application starts an agent. */
export interface Agent {
  /** The package that the preload binds to the name `agent`. */
  readonly main: string;
  /** Starts the agent, and defines the globals `traced` and `flush`. */
  readonly start: string;
  /** What an ES module must run first, so that the agent sees imports. */
  readonly hook: string;
  readonly env: Record<string, string>;
}

export const AGENT_PACKAGES = [
  "dd-trace@5",
  "@sentry/node@11",
  "sentry10@npm:@sentry/node@10",
  "@opentelemetry/api@1",
  "@opentelemetry/auto-instrumentations-node",
  "@opentelemetry/instrumentation",
];

/** Returns the agents for the collector on this port of loopback. */
export function agentsFor(port: number): Record<string, Agent> {
  const url = `http://127.0.0.1:${port}`;
  const sentry = (main: string): Agent => ({
    main,
    start: `agent.init({ dsn: "http://key@127.0.0.1:${port}/1", tracesSampleRate: 1 });
      globalThis.traced = (work) => agent.startSpan({ name: "request" }, work);
      globalThis.flush = () => agent.flush(60_000);`,
    hook: "",
    env: {},
  });
  return {
    "dd-trace": {
      main: "dd-trace",
      start: `const tracer = agent.default.init();
        globalThis.traced = (work) => tracer.trace("request", () => work());
        globalThis.flush = () => {};`,
      hook: 'import "dd-trace/register.js";',
      env: {
        DD_TRACE_AGENT_URL: url,
        DD_AGENT_HOST: "127.0.0.1",
        DD_DOGSTATSD_PORT: String(port),
        DD_CRASHTRACKING_ENABLED: "false",
        DD_INSTRUMENTATION_TELEMETRY_ENABLED: "false",
        DD_REMOTE_CONFIGURATION_ENABLED: "false",
        DD_TRACE_STARTUP_LOGS: "false",
      },
    },
    "Sentry 10": sentry("sentry10"),
    "Sentry 11": sentry("@sentry/node"),
    OpenTelemetry: {
      main: "@opentelemetry/api",
      start: `require("@opentelemetry/auto-instrumentations-node/register");
        globalThis.traced = (work) =>
          agent.trace.getTracer("shop").startActiveSpan("request", (span) => work().finally(() => span.end()));
        globalThis.flush = () => agent.trace.getTracerProvider().getDelegate().forceFlush();`,
      hook: 'require("node:module").register("@opentelemetry/instrumentation/hook.mjs", import.meta.url);',
      env: {
        OTEL_EXPORTER_OTLP_ENDPOINT: url,
        OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
        OTEL_LOGS_EXPORTER: "none",
        OTEL_METRICS_EXPORTER: "none",
        OTEL_NODE_RESOURCE_DETECTORS: "env",
      },
    },
  };
}

/** Returns the text of the file that Node preloads, as CommonJS or as an ES module. */
export function preloadOf({ main, start, hook }: Agent, extension: "cjs" | "mjs"): string {
  if (extension === "cjs") return `const agent = require("${main}");\n${start}`;
  return `import { createRequire } from "node:module";
    const require = createRequire(import.meta.url);
    ${hook}
    import * as agent from "${main}";
    ${start}`;
}
