import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { until } from "../../support/harness/waiting.ts";
import { CheckedDemocracy } from "../../src/cli/check/checked_democracy.ts";
import { type CheckFailure, readCheck } from "../../src/cli/check/health_check.ts";
import { isThisMachine, whyNoShell } from "../../src/cli/check/probe.ts";
import type { Values } from "../../src/cli/settings/settings.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";
import { STEADY } from "../../support/harness/members.ts";

const MAX_WAIT = 60_000;

function failureOf(values: Values): Promise<CheckFailure | undefined> {
  const environment = { ...Deno.env.toObject(), DEMOCRACY_SECRET: "hidden", OTHER: "kept" };
  return readCheck({ checkTimeout: MAX_WAIT, ...values }, environment)!.run(new AbortController().signal);
}

async function resultOf(values: Values): Promise<string | undefined> {
  return (await failureOf(values))?.reason;
}

function serve(answer: (request: Request) => Response | Promise<Response>) {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, answer);
}

Deno.test("a command passes by its exit code, in time, and sees no secret", async () => {
  const check = `node -e "process.exit(+(process.env.OTHER !== 'kept' || 'DEMOCRACY_SECRET' in process.env))"`;
  assertEquals(await resultOf({ check }), undefined);
  assertEquals(await resultOf({ check: "exit 3" }), "exit code 3");
  assertEquals(
    await resultOf({ check: 'node -e "setTimeout(Date, 60000)"', checkTimeout: 20 }),
    "no result within 20 ms",
  );
});

Deno.test(skipIf(LACKS.processGroups, "a command that cannot be started is told from one that fails"), async () => {
  const tooLongToSpawn = `true ${"x".repeat(3_000_000)}`;
  const cures = { "/no/such/program": "install it", "/dev/null": "make it executable", [tooLongToSpawn]: "to a URL" };
  for (const [check, cure] of Object.entries(cures)) {
    const failure = await failureOf({ check });
    assertEquals(failure?.kind, "unstartable", cure);
    assertStringIncludes(failure!.reason, cure);
  }
  assertEquals((await failureOf({ check: "exit 1" }))?.kind, "failed");
  assertStringIncludes(whyNoShell(Object.assign(new Error("spawn"), { code: "ENOENT" })), "an image with a shell");
});

Deno.test("a check that cannot be started is told once, also after another failure", async () => {
  const kinds: CheckFailure["kind"][] = ["failed", "unstartable", "unstartable", "failed", "unstartable"];
  const results = kinds.map((kind) => ({ kind, reason: "why" }));
  const told: string[] = [];
  await using _member = new CheckedDemocracy(
    { source: "127.0.0.1:0", peers: [], ...STEADY, isolation: "none", broadcast: false },
    { interval: 5, run: () => Promise.resolve(results.shift()) },
    (message) => told.push(message),
  );
  await until("the check passes", () => told.includes("The check passes"), MAX_WAIT);
  assertEquals(told, [
    "The check fails (why): this member will not lead until it passes",
    "Cannot start the check, so this member will not lead: why",
    "The check passes",
  ]);
});

Deno.test("a URL passes with a status below 400, in time", async () => {
  const over = Promise.withResolvers<Response>();
  await using server = serve(({ url }) =>
    url.endsWith("/hang") ? over.promise : new Response("", { status: +url.slice(-3), headers: { location: "/500" } })
  );
  const url = `http://127.0.0.1:${server.addr.port}`;
  const results = await Promise.all([200, 302, 399, 400, 503].map((status) => resultOf({ check: `${url}/${status}` })));
  results.push(await resultOf({ check: `${url}/hang`, checkTimeout: 20 }));
  over.resolve(new Response());
  assertEquals(results, [undefined, undefined, undefined, "status 400", "status 503", "no result within 20 ms"]);
});

Deno.test("a wrong check is refused at the start", () => {
  for (const check of [" ", "tcp://127.0.0.1:1", "http://", "http://me:pass@127.0.0.1/"]) {
    assertThrows(() => readCheck({ check }, {}), UsageError, '"check" must');
  }
  assertThrows(() => readCheck({ checkTimeout: 100 }, {}), UsageError, 'need a "check"');
  assertThrows(() => readCheck({ check: "true", checkInterval: 0 }, {}), RangeError, "checkInterval");
});

Deno.test("a check and a cordon do not undo each other", async () => {
  let failure: CheckFailure | undefined;
  const told: string[] = [];
  await using member = new CheckedDemocracy(
    { source: "127.0.0.1:0", peers: [], ...STEADY, isolation: "none", broadcast: false },
    { interval: 5, run: () => Promise.resolve(failure) },
    (message) => told.push(message),
  );
  const isEligible = () => member.nodes()[member.id]?.eligible;
  assert(!isEligible(), "the member is not eligible before the first result");
  await until("the member leads", () => member.isLeader(), MAX_WAIT);
  failure = { kind: "failed", reason: "down" };
  await until("the check fails", () => told.length === 2, MAX_WAIT);
  await member.update({ eligible: true });
  assert(!isEligible() && !member.isLeader(), "an uncordon does not override a failing check");
  await member.update({ eligible: false });
  failure = undefined;
  await until("the check passes", () => told.length === 3, MAX_WAIT);
  assert(!isEligible(), "a passing check does not lift a cordon");
  await member.update({ eligible: true });
  await until("the member leads again", () => member.isLeader(), MAX_WAIT);
});

Deno.test("a check runs every second by default, and at most every 10 ms", () => {
  const intervalOf = (checkInterval) => readCheck({ check: "true", checkInterval }, {}).interval;
  assertEquals([readCheck({}, {}), intervalOf(undefined), intervalOf(10)], [undefined, 1000, 10]);
  assertThrows(() => intervalOf(9), RangeError);
});

Deno.test("only the names and addresses of this machine bypass a proxy", () => {
  const own = ["localhost", "app.localhost.", "127.0.0.9", "[::1]", "0.0.0.0", "[::]"];
  const hosts = [...own, "notlocalhost", "localhost.example", "192.0.2.1", "[2001:db8::1]"];
  assertEquals(hosts.filter((host) => isThisMachine(new URL(`http://${host}`))), own);
});

Deno.test("after a failed check, the member keeps its lead until its command has stopped", async () => {
  let failure = undefined;
  const [began, stopped] = [Promise.withResolvers(), Promise.withResolvers()];
  await using member = new CheckedDemocracy(
    { source: "127.0.0.1:0", peers: [], ...STEADY, isolation: "none", broadcast: false },
    { interval: 5, run: () => Promise.resolve(failure) },
    () => {},
  );
  member.drain = () => (began.resolve(), stopped.promise);
  await until("the member leads", () => member.isLeader(), MAX_WAIT);
  failure = { kind: "failed", reason: "down" };
  await began.promise;
  await member.update({ weight: 2 });
  assert(member.isLeader());
  stopped.resolve();
  await until("the member has resigned", () => !member.isLeader(), MAX_WAIT);
});
