import { assert, assertEquals } from "@std/assert";
import { NPM_IMPORTS, ROOT } from "../../support/base/process.ts";

Deno.test("Deno's own tracer sees a run's requests, and none to Kubernetes", async () => {
  const { stdout, stderr, success } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--quiet",
      "-A",
      NPM_IMPORTS,
      `${ROOT}/tests/kubernetes/traced_pod.ts`,
    ],
    env: {
      NO_COLOR: "1",
      OTEL_DENO: "true",
      OTEL_EXPORTER_OTLP_PROTOCOL: "console",
      OTEL_TRACES_SAMPLER: "parentbased_always_on",
    },
  }).output();
  const output = await new Blob([stdout, stderr]).text();
  assert(success, output);
  const spans = [...output.matchAll(/^SPAN (.+) \[(\w+)\/\w+\] (?:Client|Internal)/gmu)];
  assertEquals(spans.map(([, name]) => name), ["GET", "job seed"]);
  assertEquals(spans[0][2], spans[1][2]);
});
