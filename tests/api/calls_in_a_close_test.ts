/** Programs that call their member during its close. `close_phases_slow_test.ts` has every method in every phase. */

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { once } from "node:events";
import { ClosedError, Democracy } from "../../mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";
import { quiet, STEADY } from "../../support/harness/members.ts";
import { busyMember, SECRET } from "./closing_member.ts";

const CALLS = [
  (member) => member.send("hi"),
  (member) => member.publish("news"),
  (member) => member.subscribe("more"),
  (member) => member.unsubscribe("more"),
  (member) => member.update({ weight: 5 }),
  (member) => member.update({ eligible: false }),
];
const callAll = (member) => Promise.all(CALLS.map((call) => call(member)));

/** Three members, of which the first leads. */
async function trio(hasWitness, options = {}) {
  const [network, { warnings, logger }] = [memoryNetwork(), logged()];
  const witness = hasWitness ? network.witness() : undefined;
  witness?.set({ delay: 20 });
  const members = network.cluster(3, { cluster: "shop", secret: SECRET, witness, logger, ...options });
  await network.advance(5000);
  const [member, ...peers] = members.sort((one, other) => other.isLeader() - one.isLeader());
  return { network, member, peers, warnings, [Symbol.asyncDispose]: () => network.close() };
}

/** Makes all calls in each kind of handler and clean-up. Returns the places where they have resolved. */
function callEverywhere(member) {
  const places = new Set();
  const callIn = (place) => () => callAll(member).then(() => places.add(place));
  member.on("resigned", callIn("resigned"));
  void member.whileLeading(async ({ signal }) => {
    signal.addEventListener("abort", callIn("abort listener"));
    await once(signal, "abort");
    await callIn("work")();
  });
  member.spread(["s"], { start() {}, stop: callIn("stop") });
  return places;
}
const EVERYWHERE = new Set(["abort listener", "work", "stop", "resigned"]);

Deno.test("a fake takes calls from handlers and clean-up during its close, and refuses them afterwards", async () => {
  const fake = new FakeDemocracy();
  const places = callEverywhere(fake);
  await fake.elect();
  await fake.elect({ election: "s" });
  await fake.close();
  await fake.advance(0);
  assertEquals([places, fake.sent.length], [EVERYWHERE, 2 * EVERYWHERE.size]);
  for (const call of CALLS) assertThrows(() => call(fake), ClosedError);
});

Deno.test("a member that closes before it is ready takes the calls too", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1);
  await Promise.all([member.close(), callAll(member)]);
  for (const call of CALLS) assertThrows(() => call(member), ClosedError);
});

for (const isolation of ["worker", "none"]) {
  const alone = () => new Democracy({ ...STEADY, isolation, source: "127.0.0.1:0", peers: [], logger: quiet });

  Deno.test(`a call after awaited updates does not throw at the very end, with isolation ${isolation}`, async () => {
    await using member = alone();
    await member.lead(() => {});
    const farewells = [];
    const farewell = async () => {
      await member.update({ eligible: false });
      await member.update({ metadata: { isLeaving: true } });
      member.send("bye");
    };
    member.on("resigned", () => farewells.push(farewell()));
    const closed = member.close();
    farewells.push(farewell());
    await closed;
    assertEquals(await Promise.all(farewells), [undefined, undefined]);
  });

  Deno.test(`a loop of nothing but updates ends with the close, with isolation ${isolation}`, async () => {
    await using member = alone();
    await member.ready;
    void member.close();
    await assertRejects(async () => {
      for (let weight = 0; weight < 10_000; weight++) await member.update({ weight });
    }, ClosedError);
  });
}

for (const [kind, hasWitness] of [["a witness", true], ["fixed voters", false]]) {
  Deno.test(`handlers and clean-up may call the member during its close, with ${kind}`, async () => {
    await using scene = await trio(hasWitness);
    const { network, member, warnings } = scene;
    const [places, reasons] = [callEverywhere(member), []];
    for (const election of [member, member.election("idle")]) {
      election.on("resigned", ({ reason }) => reasons.push(reason));
    }
    await network.advance(5000);
    await member.close();
    await network.advance(0);
    assertEquals([places, reasons, warnings], [EVERYWHERE, ["closed", "closed"], []]);
    for (const call of CALLS) assertThrows(() => call(member), ClosedError);
  });

  Deno.test(`a loop that ends at the error neither delays the close nor disturbs the peers, with ${kind}`, async () => {
    const closeBeside = async (call) => {
      await using scene = await trio(hasWitness);
      const { network, member, peers: [peer], warnings } = scene;
      const events = [];
      for (const name of ["added", "removed"]) peer.on(name, () => events.push(name));
      peer.on("hi", () => {});
      const loop = (async () => {
        for (let turn = 0; call; turn++) await call(member, turn), await network.sleep(1);
      })().catch((error) => error.name);
      await network.advance(20);
      network.set({ delay: 10 });
      const began = network.now;
      await member.close();
      const took = network.now - began;
      await network.advance(5000);
      const dropped = Object.values(peer.stats().dropped).reduce((sum, count) => sum + count);
      return { took, events: events.join(), dropped, warnings, ending: await loop };
    };
    const { took } = await closeBeside(undefined);
    const expected = { took, events: "removed", dropped: 0, warnings: [], ending: "ClosedError" };
    assertEquals(await closeBeside((member) => member.send("hi")), expected);
    assertEquals(await closeBeside((member, turn) => member.update({ metadata: { turn } })), expected);
  });

  Deno.test(`updates during a close neither move a lead early nor win one back, with ${kind}`, async () => {
    await using scene = await trio(hasWitness, { patience: 5000 });
    const { network, member, peers } = scene;
    const [workers, starts] = [new Map(), []];
    for (const each of [member, ...peers]) {
      const work = async ({ name = "default", signal }) => {
        starts.push([each === member, workers.has(name)]);
        workers.set(name, each);
        await once(signal, "abort");
        await network.sleep(1000);
        workers.delete(name);
      };
      void each.whileLeading(work);
      each.spread(["a", "b", "c"], { start: work });
    }
    await network.advance(15_000);
    const held = [...workers.values()].filter((each) => each === member).length;
    starts.length = 0;
    let isClosed = false;
    void member.close({ graceful: true }).then(() => isClosed = true);
    for (let turn = 0; !isClosed; turn++) {
      void member.update({ eligible: turn % 2 === 1, weight: 100 + turn });
      await network.advance(50);
    }
    await network.advance(3000);
    assertEquals([held, starts], [2, [[false, false], [false, false]]]);
  });

  Deno.test(`a burst that was sent before the close arrives, with ${kind}`, async () => {
    await using scene = await trio(hasWitness);
    let heard = 0;
    scene.peers[0].on("hi", () => heard++);
    for (let count = 0; count < 20; count++) scene.member.send("hi", "a".repeat(20_000));
    await scene.member.close();
    await scene.network.advance(100);
    assertEquals(heard, 20);
  });
}

Deno.test("a secret that is rotated during a close is in force", async () => {
  await using scene = await busyMember();
  const { member, peer, third } = scene;
  await scene.reach("work ending");
  const next = "the secret that replaces the first one";
  for (const secret of [[SECRET, next], [next, SECRET], next]) {
    await Promise.all([member, peer, third].map((each) => each.update({ secret })));
  }
  const heard = once(peer, "hi");
  member.send("hi");
  await scene.reach("jobs finishing");
  assertEquals(peer.stats().dropped["bad-seal"], 0);
  await heard;
});

Deno.test("eligible: false resolves once the work and the jobs have ended, in time for a farewell", async () => {
  await using scene = await busyMember();
  const { member, peer, ended } = scene;
  const heard = [];
  peer.on("bye", (data) => heard.push(data));
  await scene.reach("work ending");
  void member.update({ eligible: false }).then(() => member.send("bye", [...ended].sort()));
  await scene.reach("closed");
  assertEquals(heard, [["job", "named work", "shard", "work"]]);
});

Deno.test("work that awaits eligible: false during a close waits neither for itself nor for a job", async () => {
  await using scene = await busyMember();
  const { network, member, ended, warnings } = scene;
  const retired = [];
  const retire = () => member.update({ eligible: false }).then(() => retired.push([...ended]));
  void member.whileLeading(({ signal }) => once(signal, "abort").then(retire));
  void member.whileLeading(({ signal }) =>
    new Promise((resolve) => signal.addEventListener("abort", () => retire().then(resolve)))
  );
  const shards = member.spread(["t"], { start() {}, stop: retire });
  await network.until(() => shards.owned().length > 0);
  warnings.length = 0;
  await scene.reach("staying as a voter");
  assertEquals([retired, warnings], [[[], [], []], []]);
  assert(ended.has("job"));
});
