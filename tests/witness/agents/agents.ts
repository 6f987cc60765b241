/**
 * Monitoring agents, each set to report to a mock collector, without telemetry or cloud detection.
 *
 * @module
 */

import { oldest } from "../../../support/base/versions.ts";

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

const INSTRUMENTED = ["Pg", "Knex", "MySQL2", "IORedis", "Redis", "MongoDB"];

export const AGENT_PACKAGES = [
  "dd-trace",
  "@sentry/node",
  `sentry10@npm:${oldest("@sentry/node")}`,
  "@opentelemetry/api",
  "@opentelemetry/sdk-trace",
  "@opentelemetry/context-async-hooks",
  "@opentelemetry/exporter-trace-otlp-http",
  "@opentelemetry/instrumentation",
  ...INSTRUMENTED.map((name) => `@opentelemetry/instrumentation-${name.toLowerCase()}`),
];

/** Returns the agents for the collector on this port of loopback. */
export function agentsFor(port: number): Record<string, Agent> {
  const url = `http://127.0.0.1:${port}`;
  const sentry = (main: string, options = ""): Agent => ({
    main,
    start: `agent.init({ dsn: "http://key@127.0.0.1:${port}/1", tracesSampleRate: 1, ${options} });
      globalThis.traced = (work) => agent.startSpan({ name: "request" }, work);
      globalThis.flush = () => {
        agent.captureException(new Error("for the breadcrumbs"));
        return agent.flush(60_000);
      };`,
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
    "Sentry 11 with OpenTelemetry": sentry("@sentry/node", "enableOpenTelemetrySetup: true"),
    OpenTelemetry: {
      main: "@opentelemetry/sdk-trace",
      start: `const { OTLPTraceExporter } = require("@opentelemetry/exporter-trace-otlp-http");
        const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
        const { context, trace } = require("@opentelemetry/api");
        const exporter = new OTLPTraceExporter({ url: "${url}" });
        const provider = new agent.TracerProvider({ spanProcessors: [new agent.BatchSpanProcessor({ exporter })] });
        trace.setGlobalTracerProvider(provider);
        context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
        for (const name of ${JSON.stringify(INSTRUMENTED)}) {
          new (require("@opentelemetry/instrumentation-" + name.toLowerCase())[name + "Instrumentation"])();
        }
        globalThis.traced = (work) =>
          provider.getTracer("shop").startActiveSpan("request", (span) => work().finally(() => span.end()));
        globalThis.flush = () => provider.forceFlush();`,
      hook: 'require("node:module").register("@opentelemetry/instrumentation/hook.mjs", import.meta.url);',
      env: {},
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
