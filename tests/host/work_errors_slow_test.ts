/** The option `onWorkError`, in virtual time. */

import { assert, assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { once } from "node:events";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

const nothing = () => {};
const EVERY_10_S = "*/10 * * * * *";

/** Three members, which note what their work throws, what their hook gets, and what they log. */
function trio(hook = nothing) {
  const network = memoryNetwork();
  const witness = network.witness();
  const [thrown, reported, lines] = [[], [], []];
  const members = [1, 2, 3].map((index) => {
    const id = `m${index}`;
    const log = (text) => lines.push(`${network.now} ${id} ${text.split("\n")[0]}`);
    return network.join({
      ...{ id, cluster: "shop", source: `10.0.0.${index}:7000`, witness, interval: 500, timeout: 2000 },
      logger: { debug: log, info: log, warn: log, error: log },
      onWorkError: hook ? (error, work) => (reported.push({ id, error, work }), hook()) : undefined,
    });
  });
  const fail = ({ id }, work) => {
    const error = new Error("broken");
    thrown.push({ id, error, work });
    throw error;
  };
  return { network, members, thrown, reported, lines, fail, [Symbol.asyncDispose]: () => network.close() };
}

const FAILING = {
  "a schedule with retries and onError": (member, { fail, lines }) =>
    schedule(member, "a", EVERY_10_S, ({ at, attempt }) => fail(member, { job: "a", at, attempt }), {
      retries: 1,
      onError: () => lines.push("onError"),
    }),
  runOnce: (member, { fail }) =>
    runOnce(member, "a", ({ attempt }) => fail(member, { job: "a", attempt })).catch(nothing),
  whileLeading: (member, { fail }) => member.whileLeading(() => fail(member, {})),
  "a named election": (member, { fail }) => member.election("e").whileLeading(() => fail(member, { election: "e" })),
  "a shard's start": (member, { fail }) =>
    member.spread(["s", "t"], { start: ({ name }) => fail(member, { election: name }) }),
  "a shard's stop": (member, { fail }) =>
    member.spread(["s", "t"], { start: nothing, stop: ({ name }) => fail(member, { election: name }) }),
};

async function play(declare, hook) {
  await using cluster = trio(hook);
  for (const member of cluster.members) declare(member, cluster);
  await cluster.network.advance(25_000);
  return cluster;
}

for (const [name, declare] of Object.entries(FAILING)) {
  Deno.test(`each failure of ${name} is reported once, on its member`, async () => {
    const { thrown, reported } = await play(declare);
    assert(thrown.length >= 2);
    assertEquals(reported, thrown);
    reported.forEach(({ error }, index) => assertStrictEquals(error, thrown[index].error));
  });

  Deno.test(`a hook that throws or hangs changes nothing for ${name}`, async () => {
    const expected = (await play(declare, null)).lines;
    assertEquals((await play(declare, () => new Promise(nothing))).lines, expected);
    for (const hook of [() => JSON.parse("{"), () => Promise.reject(new Error("no tracker"))]) {
      const { lines, thrown } = await play(declare, hook);
      const others = lines.filter((line) => !line.includes('"onWorkError" has thrown'));
      assertEquals(others, expected);
      assertEquals(lines.length - others.length, new Set(thrown.map(({ id }) => id)).size);
    }
  });
}

Deno.test("a start that fails after a move has aborted it is not reported", async () => {
  await using cluster = trio();
  const { network, members: [member] } = cluster;
  let hasBegun = false;
  const start = async () => {
    hasBegun = true;
    await network.sleep(500);
    cluster.fail(member, { election: "s" });
  };
  const shards = member.spread(["s"], { start, stop: nothing });
  await network.until(() => hasBegun);
  void shards.update([]);
  await network.advance(5000);
  assertEquals([cluster.reported, cluster.thrown.length], [[], 1]);
});

Deno.test("a run that reaches its time limit is reported, even if it hangs", async () => {
  await using cluster = trio();
  runOnce(cluster.members[0], "a", () => new Promise(nothing), { timeLimit: 1000, retries: 0 }).catch(nothing);
  await cluster.network.advance(60_000);
  assertEquals(cluster.reported.map(({ error, work }) => [error.name, work]), [
    ["TimeoutError", { job: "a", attempt: 1 }],
  ]);
});

Deno.test("a cancel, a hand-over, a close and a failed lead() are not reported", async () => {
  await using cluster = trio();
  const { network, members } = cluster;
  const stopped = new Set();
  const work = (name) => async ({ signal }) => {
    await once(signal, "abort");
    stopped.add(name);
    throw new Error("The connection is closed");
  };
  for (const member of members) {
    void member.whileLeading(work("lead"));
    member.spread(["s"], { start: work("shard") });
    member.spread(["t"], { start: nothing, stop: ({ signal }) => signal.throwIfAborted() });
    for (const name of ["cancelled", "deployed"]) runOnce(member, name, work(name), { patience: 500 }).catch(nothing);
    member.election("e").lead(() => cluster.fail(member)).catch(nothing);
  }
  await network.advance(10_000);
  await jobAdmin(members[0]).cancel("cancelled");
  await members.find((member) => member.isLeader()).resign();
  await network.advance(10_000);
  await network.close();
  assertEquals([...stopped].sort(), ["cancelled", "deployed", "lead", "shard"]);
  assert(cluster.thrown.length > 0);
  assertEquals(cluster.reported, []);
});

Deno.test("a fake reports too, and a hook that is no function is refused", async () => {
  const reported = [];
  await using fake = new FakeDemocracy({ logger: quiet, onWorkError: (...values) => reported.push(values) });
  schedule(fake, "a", "* * * * *", () => Promise.reject("text"));
  await fake.advance(61_000);
  assertEquals(reported, [["text", { job: "a", at: new Date("2100-01-01T00:01Z"), attempt: 1 }]]);
  assertThrows(() => new FakeDemocracy({ onWorkError: "sentry" }), TypeError, '"onWorkError" must be a function');
});
