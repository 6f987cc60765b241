/** Requests on the owner of a shard: their order with `start` and `stop`, their names and their limits. */

import { assert, assertAlmostEquals, assertEquals, assertMatch, assertStrictEquals, assertThrows } from "@std/assert";
import { mustRun, NPM_IMPORTS, ROOT } from "../../support/base/process.ts";
import { LIMITS } from "../../src/base/limits.ts";
import { memberOf, partOf } from "../../src/host/door.ts";
import { drain, leadOf, onLeader, onOwner, ownerMiddleware } from "../../src/http/mod.ts";
import { readHold } from "../../src/http/options.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";
import { until } from "../../support/harness/waiting.ts";
import { timeToClose } from "./time_to_close.ts";

const ok = () => new Response("ok");
const order = () => new Request("http://shop.test/orders");
const namesOf = (count, prefix = "shard") => Array.from({ length: count }, (_, n) => `${prefix}-${n}`);
const byArgument = (_request, name) => name;

/** Two members with the shard "a", whose `start` and `stop` take 500 ms. Its owner has a request of `ms`. */
async function busyOwner(network, ms, respond = ok) {
  const { logger, warnings } = logged(["warn"]);
  const steps = [];
  const replicas = network.cluster(3, { logger, patience: 3000 }).slice(0, 2).map((member) => {
    const shards = member.spread(["a"], {
      start: () => (steps.push("start"), network.sleep(500)),
      stop: async () => (steps.push("stop"), await network.sleep(500), steps.push("saved")),
    });
    return { member, shards };
  });
  await network.advance(8000);
  const owner = replicas.find(({ shards }) => shards.owned().length > 0);
  steps.length = 0;
  const handle = onOwner(owner.shards, () => "a", async () => {
    await network.sleep(ms);
    steps.push("responded");
    return respond();
  });
  return { ...owner, steps, warnings, response: handle(order()) };
}

const HAND_OVERS = {
  "close()": ({ member }) => member.close(),
  "a cordon": ({ member }) => member.update({ eligible: false }),
  "update([])": ({ shards }) => shards.update([]),
  "the spread's close()": ({ shards }) => shards.close(),
  "a cordon and a close()": ({ member }) => Promise.all([member.update({ eligible: false }), member.close()]),
  "update([]) in a close": ({ member, shards }) => (member.close(), shards.update([])),
  "a drain": ({ member }) => drain(member, []),
};
for (const [name, handOver] of Object.entries(HAND_OVERS)) {
  Deno.test(`${name} waits for a shard's request, and then for its stop`, async () => {
    await using network = memoryNetwork();
    const scene = await busyOwner(network, 2900);
    const stepsAtEnd = handOver(scene).then(() => scene.steps.slice(0, 3));
    await network.advance(10_000);
    assertEquals(await stepsAtEnd, ["responded", "stop", "saved"]);
    assertEquals(scene.steps, ["responded", "stop", "saved", "start"]);
    assertEquals([(await scene.response).status, scene.warnings], [200, []]);
  });
}

Deno.test("work that awaits close() goes on only after a shard with a request has stopped", async () => {
  await using network = memoryNetwork();
  const { member, steps } = await busyOwner(network, 2500);
  let seen;
  void member.election("other").lead(async () => {
    await member.close();
    seen = steps.slice(0, 3);
  });
  await network.advance(10_000);
  assertEquals(seen, ["responded", "stop", "saved"]);
});

for (const [given, sent] of [[200, 502], [303, 502], [404, 502], [500, 500]]) {
  Deno.test(`a ${given} that outlasts patience reaches the client as a ${sent}, with one warning`, async () => {
    await using network = memoryNetwork();
    let isCancelled = false;
    const respond = () => new Response(new ReadableStream({ cancel: () => isCancelled = true }), { status: given });
    const { shards, steps, response, warnings } = await busyOwner(network, 3100, respond);
    void shards.close();
    await network.advance(10_000);
    assertEquals(steps, ["stop", "responded", "saved", "start"]);
    assertEquals([(await response).status, isCancelled, warnings.length], [sent, given !== sent, 1]);
    assertMatch(warnings[0], /still running 3000 ms .* outlasts the call of "stop"/);
  });
}

Deno.test("a late handler that throws a redirect gives a 502, and the server gets any other error", async () => {
  const error = new Error("No space");
  for (
    const [ms, thrown, expected] of [[3100, { status: 303 }, 502], [3100, error, error], [10, { status: 303 }, {
      status: 303,
    }]]
  ) {
    await using network = memoryNetwork();
    const { shards, response } = await busyOwner(network, ms, () => Promise.reject(thrown));
    const outcome = response.then(({ status }) => status, (caught) => caught);
    void shards.close();
    await network.advance(5000);
    assertEquals(await outcome, expected);
  }
});

Deno.test("a second Ctrl-C ends the wait for a request, and the shard still stops", async () => {
  await using network = memoryNetwork();
  const { member, steps } = await busyOwner(network, 600_000);
  const from = network.now;
  const closed = member.close();
  for (const { running } of memberOf(member).drain.member.handles()) running.abandon(); // as `departure.ts` does
  await network.until(() => steps.includes("saved"));
  assertAlmostEquals(network.now - from, 500, 100);
  await closed;
});

Deno.test("a shard that has moved away can be collected", async () => {
  const flags = ["-A", "--v8-flags=--expose-gc", NPM_IMPORTS];
  await mustRun(Deno.execPath(), ["run", "--quiet", ...flags, "tests/http/owner_probe.ts"], { cwd: ROOT });
});

Deno.test("a request that never ends delays the next owner by patience and the stop", async () => {
  await using network = memoryNetwork();
  const { shards, steps } = await busyOwner(network, 600_000);
  const from = network.now;
  void shards.close();
  await network.until(() => steps.includes("start"));
  assertAlmostEquals(network.now - from, 3500, 200);
});

for (const when of ["outside", "during"]) {
  Deno.test(`a lease that is lost ${when} a hand-over stops the shard at once, and confirms nothing`, async () => {
    await using network = memoryNetwork();
    const { member, shards, steps, response } = await busyOwner(network, 2500);
    if (when === "during") void shards.close();
    network.partition([member]);
    await network.advance(1500);
    assertEquals(steps[0], "stop");
    await network.advance(5000);
    assertEquals((await response).status, 502);
  });
}

/** A fake member whose requests name their shard in their second argument. */
function fakeService({ names = ["a"], start = () => {}, handler = ok, hold = 600_000, patience } = {}) {
  const { logger, warnings } = logged(["warn"]);
  const member = new FakeDemocracy({ logger, patience });
  const shards = member.spread(names, { start });
  const handle = onOwner(shards, byArgument, handler, { hold });
  return { member, shards, warnings, ask: async (name) => (await handle(order(), name)).status };
}

Deno.test("a request waits for the start of the present lead, and gets the object that it got", async () => {
  const starts = [];
  let lead;
  const { member, ask } = fakeService({
    patience: 0,
    start: (shard) => new Promise((resolve, reject) => starts.push({ shard, resolve, reject })),
    handler: (request) => (lead = leadOf(request), ok()),
  });
  const status = ask("a");
  for (const end of [() => member.lose({ election: "a" }), () => starts[1].reject(new Error("No store"))]) {
    const count = starts.length;
    await member.elect({ election: "a" });
    await until("start is called", () => starts.length > count);
    await end();
    await until("the lead has ended", () => member.elections().a === null);
  }
  await member.elect({ election: "a" });
  await until("start is called", () => starts.length === 3);
  starts[0].resolve();
  await new Promise((resolve) => setTimeout(resolve, 50));
  assertEquals(lead, undefined);
  starts[2].resolve();
  assertEquals([await status, lead.name], [200, "a"]);
  assertStrictEquals(lead, starts[2].shard);
});

Deno.test("a synchronous handler whose shard is stopped meanwhile gives a 502, also by a thrown redirect", async () => {
  const redirect = () => {
    throw new Response(null, { status: 303 });
  };
  for (const respond of [ok, redirect]) {
    const { member, ask } = fakeService({ handler: () => (void member.lose({ election: "a" }), respond()) });
    await member.elect({ election: "a" });
    assertEquals(await ask("a"), 502);
  }
});

Deno.test("a start that never returns gives a 503, and one warning that names it", async () => {
  const { member, ask, warnings } = fakeService({ start: () => new Promise(() => {}), hold: 20 });
  await member.elect({ election: "a" });
  assertEquals([await ask("a"), await ask("a"), warnings.length], [503, 503, 1]);
  assertMatch(warnings[0], /shard "a" gets a 503, because its "start" has not returned/);
});

Deno.test("a request follows changes of the list, and reaches the owner of a name that only others list", async () => {
  await using owner = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => Response.json(1, { status: 201 }),
  );
  const { member, shards } = fakeService();
  const handle = onOwner(shards, byArgument, ok, { hold: 600_000 });
  const responses = ["a", "b", "c"].map((name) => handle(order(), name));
  await shards.update(["b"]);
  await member.addPeer("peer", { metadata: { url: `http://127.0.0.1:${owner.addr.port}` } });
  for (const [election, id] of [["a", "peer"], ["b", "self"], ["c", "peer"]]) await member.elect({ election, id });
  assertEquals(await Promise.all(responses.map(async (each) => (await each).text())), ["1", "ok", "1"]);
});

Deno.test("a name from a client gives a 404 or a 503, and one warning for each kind", async () => {
  const { ask, warnings } = fakeService({ hold: 0 });
  for (const name of [undefined, null]) assertEquals([await ask(name), warnings], [404, []]);
  for (const name of ["a\r\nb", "", "x".repeat(65), "\ud800"]) assertEquals(await ask(name), 404);
  for (const name of ["nope", "__proto__", "job:a"]) assertEquals(await ask(name), 503);
  assertEquals(warnings.map((text) => /invalid name|does not list/.exec(text)?.[0]), ["invalid name", "does not list"]);
  assert(!warnings[0].includes("\n"));
});

Deno.test("the shards share one limit and one warning, and invented names have a limit of their own", async () => {
  const names = namesOf(1000);
  const { member, ask, warnings } = fakeService({ names });
  const send = (count, nameOf) => Array.from({ length: count }, (_, n) => ask(nameOf(n)));
  const invented = send(LIMITS.heldForUnknown, (n) => `nope-${n}`);
  assertEquals(await ask("nope"), 503);
  const listed = send(2 * LIMITS.heldRequests, (n) => names[n % names.length]);
  assertEquals([await ask(names[0]), await ask(names[1]), warnings.length], [503, 503, 2]);
  await Promise.all(names.map((election) => member.elect({ election })));
  // Each shard leaves as many places free as it has, here eight.
  assertEquals((await Promise.all(listed)).filter((status) => status === 200).length, 2 * LIMITS.heldRequests - 8);
  await member.close();
  assertEquals(new Set(await Promise.all(invented)), new Set([503]));
});

Deno.test("requests for stuck shards leave places for the others", async () => {
  const { member, ask } = fakeService({ names: ["a", "b", "c", "healthy"] });
  const stuck = ["a", "b", "c"].map((name) => Array.from({ length: 5000 }, () => ask(name)));
  const healthy = Array.from({ length: 512 }, () => ask("healthy"));
  await Promise.all(["a", "b", "c", "healthy"].map((election) => member.elect({ election })));
  const served = async (calls) => (await Promise.all(calls)).filter((status) => status === 200).length;
  assertEquals(await Promise.all([...stuck, healthy].map(served)), [4096, 2048, 1024, 512]);
  await member.close();
});

Deno.test("slow requests on many shards give one warning, which advises no higher patience", async () => {
  const names = namesOf(100);
  const { member, ask, warnings } = fakeService({ names, patience: 20, handler: () => new Promise(() => {}) });
  await Promise.all(names.map((election) => member.elect({ election })));
  names.forEach(ask);
  await member.close();
  assertEquals(warnings.map((text) => /patience|no request to another shard/u.exec(text)[0]), [
    "no request to another shard",
  ]);
});

Deno.test("the server gets what choose throws, and a TypeError for a result of the wrong type", async () => {
  const { member, shards, ask } = fakeService();
  await member.elect({ election: "a" });
  const rows = [
    [() => decodeURIComponent("%"), URIError, ""],
    [() => Promise.reject(new Error("No look-up")), TypeError, "got a promise"],
    [() => 7, TypeError, '"choose" must return a string, null or undefined, got 7'],
    [() => false, TypeError, "got false"],
    [() => ["a"], TypeError, "must return a string"],
  ];
  for (const [choose, kind, text] of rows) {
    assertThrows(() => onOwner(shards, choose, ok)(order()), kind, text);
    assertThrows(() => ownerMiddleware(shards, choose)({ rawHeaders: [] }, {}, ok), kind, text);
  }
  assertEquals(await ask("a"), 200);
});

Deno.test("a running request passes a second wrapper only for its own shard", async () => {
  const { member, shards } = fakeService({ names: ["a", "b"] });
  await member.elect({ election: "a" });
  const inner = onOwner(shards, byArgument, ok);
  const response = onOwner(shards, () => "a", (request) => {
    for (const name of ["b", "nope"]) assertThrows(() => inner(request, name), TypeError, "two elections");
    assertThrows(() => onLeader(member, ok)(request), TypeError, "two elections");
    void shards.close();
    return inner(request, "a");
  })(order());
  assertEquals(response.status, 200);
});

Deno.test("wrong arguments are refused when the wrapper is created", () => {
  const { member, shards } = fakeService();
  assertThrows(() => onOwner(member, byArgument, ok), TypeError, '"spread" must be the result of spread()');
  assertThrows(() => onOwner(shards, "a", ok), TypeError, '"choose"');
  assertThrows(() => onOwner(shards, byArgument), TypeError, '"handler"');
  assertThrows(() => onOwner(shards, byArgument, ok, { hold: -1 }), RangeError, '"hold"');
  assertThrows(() => ownerMiddleware(shards, byArgument, { hodl: 1 }), TypeError, "hodl");
});

Deno.test("the default hold counts patience twice", () => {
  const shards = new FakeDemocracy().spread([], { start() {} }, { patience: 4000 });
  assertEquals(readHold({}, partOf(shards, "spread").shards()), 12_000);
});

/** Returns the owner among three members of a shard whose `stop` takes `ms`, with a `patience` of 10 s. */
async function slowlyStoppingOwner(network, ms) {
  const replicas = network.cluster(3).map((member) => ({
    member,
    shards: member.spread(["a"], { start() {}, stop: () => network.sleep(ms) }, { patience: 10_000 }),
  }));
  await network.advance(8000);
  return replicas.find(({ shards }) => shards.owned().length > 0);
}

Deno.test("a drain keeps its port open for delay after a hand-over of nearly twice patience", async () => {
  await using network = memoryNetwork();
  const { member, shards } = await slowlyStoppingOwner(network, 9900);
  const response = onOwner(shards, () => "a", () => network.sleep(9900).then(ok))(order());
  assertAlmostEquals(await timeToClose(network, member), 2 * 9900 + 3000, 100);
  assertEquals((await response).status, 200);
});

Deno.test("a drain's default limit covers a spread that has had no request yet", async () => {
  await using network = memoryNetwork();
  const { member, shards } = await slowlyStoppingOwner(network, 9000);
  ownerMiddleware(shards, () => "a");
  assertAlmostEquals(await timeToClose(network, member), 9000 + 3000, 100);
});
