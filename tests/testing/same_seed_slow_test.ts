/** Boots, nonces and keys are random on a memory network too, so no behaviour may depend on their values. */

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

const SOURCES = [1, 2, 3, 4].map((host) => `10.0.0.${host}:7000`);

/** Plays a start, a crash, a restart and a close. Returns all work, calls to the store and traffic, with their times. */
async function traceOf({ isSplit = false, hasWitness = true, ...options }) {
  await using network = memoryNetwork({ seed: 7, delay: [1, 5], loss: 0.02 });
  const trace = [];
  const note = (...words) => void trace.push([network.now, ...words].join(" "));
  const memory = network.witness();
  memory.set({ delay: 30 });
  const store = Object.fromEntries(
    ["read", "swap"].map((call) => [call, (key, ...rest) => (note(call, key), memory[call](key, ...rest))]),
  );
  const employ = (member) => {
    const work = (name) => ({ token }) => note(member.id, name, token);
    member.on("error", () => {}).on("elected", work("default")).election("feed").on("elected", work("feed"));
    member.spread(["a", "b", "c"], { start: (shard) => work(shard.name)(shard) });
    schedule(member, "report", "*/5 * * * * *", work("report"), { store });
    return member;
  };
  const common = { cluster: "shop", ...hasWitness && { witness: store }, ...options };
  const members = SOURCES.map((source) => employ(network.join({ ...common, source })));
  const leader = () => network.until(() => members.find((member) => member.isLeader()), { within: 200_000 });
  if (isSplit) network.partition(...members.map((member) => [member]));
  await network.advance(8000);
  const first = await leader();
  await network.crash(first);
  await leader();
  members.push(employ(network.restart(first)));
  await network.advance(5000);
  await (await leader()).close();
  await network.advance(3000);
  for (const member of members) note(JSON.stringify(member.stats()));
  return trace;
}

const SET_UPS = {
  "fixed voters and a secret": { hasWitness: false, peers: SOURCES, secret: "sixteen bytes or more" },
  "a witness that admits the members": {},
  "a witness and a secret": { secret: "sixteen bytes or more" },
  "a witness and no datagrams": { isSplit: true },
};

for (const [name, options] of Object.entries(SET_UPS)) {
  Deno.test(`one seed gives one run with ${name}`, async () => {
    const trace = await traceOf(options);
    for (const work of ["default", "feed", "a", "report"]) {
      assert(trace.some((line) => line.includes(` ${work} `)), work);
    }
    assertEquals(await traceOf(options), trace);
  });
}

Deno.test("a seed always gives the same weights, also to a member that joins later", async () => {
  await using network = memoryNetwork({ seed: 7 });
  const witness = network.witness();
  const weights = [];
  for (const source of SOURCES.slice(0, 3)) {
    const member = network.join({ cluster: "shop", source, witness });
    await network.advance(2000);
    weights.push(member.nodes()[source].weight);
  }
  assertEquals(weights, [0.011704753153026104, 0.97690763277933, 0.7242715947795659]);
});

Deno.test("a store tells apart the members of two networks with one seed", async () => {
  const bootInRecord = async () => {
    await using network = memoryNetwork({ seed: 7 });
    const witness = network.witness();
    const member = network.join({ cluster: "shop", source: SOURCES[0], witness });
    await network.until(() => member.isLeader());
    const [text] = await Promise.all([witness.read("shop"), network.advance(100)]);
    return JSON.parse(text).sets[0].voters[0].boot;
  };
  assertNotEquals(await bootInRecord(), await bootInRecord());
});
