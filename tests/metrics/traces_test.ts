import { AsyncLocalStorage } from "node:async_hooks";
import { context, propagation, SpanStatusCode, trace } from "@opentelemetry/api";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { NodeTracerProvider } from "npm:@opentelemetry/sdk-trace-node@2";
import { callOptionsOf } from "../../src/contracts/store_calls.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

const mark = (name: string): void => trace.getTracer("app").startSpan(name).end();

function startSdk(processor = {}) {
  const spans = [];
  new NodeTracerProvider({ spanProcessors: [{ onStart() {}, onEnd: (span) => spans.push(span), ...processor }] })
    .register();
  return { spans, [Symbol.dispose]: () => [trace, context, propagation].forEach((api) => api.disable()) };
}

Deno.test("each run is a root span around its work, and other asynchronous values stay", async () => {
  using sdk = startSdk();
  await using fake = new FakeDemocracy({ logger: quiet });
  const tenant = new AsyncLocalStorage<string>();
  const work = async ({ attempt }) => {
    mark(await Promise.resolve(tenant.getStore()!));
    if (attempt === 1) throw new RangeError("no disk");
  };
  trace.getTracer("app").startActiveSpan(
    "request",
    () => tenant.run("acme", () => schedule(fake, "report", "0 3 * * *", work, { retries: 1 })),
  );
  await fake.advance(4 * 3_600_000);
  assertEquals(sdk.spans.map(({ name }) => name), ["acme", "job report", "acme", "job report"]);
  const [, failed, , succeeded] = sdk.spans;
  assertEquals(sdk.spans.map((span) => span.parentSpanContext), [
    failed.spanContext(),
    undefined,
    succeeded.spanContext(),
    undefined,
  ]);
  assertEquals([failed.status.code, succeeded.status.code], [SpanStatusCode.ERROR, SpanStatusCode.UNSET]);
  assertEquals(failed.events[0].attributes["exception.type"], "RangeError");
  assertEquals(["at", "attempt", "outcome"].map((name) => succeeded.attributes[`democracy.job.${name}`]), [
    "2100-01-01T03:00:00.000Z",
    2,
    "succeeded",
  ]);
});

Deno.test("a store makes no spans, unlike listeners, the logger and whatever outlives its call", async () => {
  using sdk = startSdk();
  await using network = memoryNetwork();
  const store = network.witness();
  const call = (method) => async (...values) => {
    void network.sleep(1000).then(() => mark("later"));
    callOptionsOf(values.at(-1))!.user!.warn("advice");
    const answer = await store[method](...values);
    mark("store");
    return answer;
  };
  const member = network.join({
    cluster: "shop",
    source: "10.0.0.1:7000",
    witness: { read: call("read"), swap: call("swap") },
    logger: { ...quiet, warn: (text) => String(text).includes("advice") && mark("logger") },
  });
  member.on("elected", () => mark("listener"));
  await Promise.all([runOnce(member, "seed", () => {}), network.advance(30_000)]);
  assertEquals(new Set(sdk.spans.map(({ name }) => name)), new Set(["job seed", "later", "listener", "logger"]));
});

Deno.test("a span processor that throws changes no outcome", async () => {
  for (const hook of ["onStart", "onEnd"]) {
    using _sdk = startSdk({ [hook]: () => assert(false) });
    await using fake = new FakeDemocracy({ logger: quiet });
    await runOnce(fake, "good", () => {});
    await assertRejects(() => runOnce(fake, "bad", () => Promise.reject("no disk")), Error, "no disk");
  }
});

Deno.test("a run that is lost exports its span, although its work never returns", async () => {
  using sdk = startSdk();
  await using network = memoryNetwork();
  const member = network.join({ cluster: "shop", source: "10.0.0.1:7000", witness: network.witness() });
  schedule(member, "report", "* * * * *", () => new Promise(() => {}));
  await network.advance(65_000);
  await member.close();
  assertEquals(sdk.spans.map(({ attributes }) => attributes["democracy.job.outcome"]), ["lost"]);
});

Deno.test("the span of a cancelled run is no error", async () => {
  using sdk = startSdk();
  await using fake = new FakeDemocracy({ logger: quiet });
  schedule(fake, "report", "* * * * *", () => jobAdmin(fake).cancel("report"));
  await fake.advance(61_000);
  const [{ status, events, attributes }] = sdk.spans;
  assertEquals([status.code, events, attributes["democracy.job.outcome"]], [SpanStatusCode.UNSET, [], "failed"]);
});
