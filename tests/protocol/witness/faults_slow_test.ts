/** Witnesses that fail or hold the wrong thing, and members that do not fit. */

import { assert, assertEquals, assertGreater, assertInstanceOf, assertLess, assertMatch } from "@std/assert";
import { WitnessError } from "../../../mod.ts";
import { withKind } from "../../../src/contracts/failure_kind.ts";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const SHORT = { outage: 6 * TIMEOUT };
const warned = (scene, pattern) => scene.warnings.some((text) => pattern.test(text));

Deno.test("a member that starts on a foreign record fails, and leaves it alone", async () => {
  await using scene = fleet();
  await scene.store('{"holder":"somebody"}');
  let failure;
  scene.start().on("error", (error) => failure = error);
  await scene.until(() => failure);
  assertInstanceOf(failure, WitnessError);
  assertEquals(await scene.text(), '{"holder":"somebody"}');
});

Deno.test("running members take a damaged record for an outage, and go on once it is restored", async () => {
  await using scene = await settled(2, SHORT);
  const text = await scene.text();
  await scene.store(text.slice(0, 40));
  await scene.run(10 * TIMEOUT);
  assertMatch(scene.members()[0].quorum().why, /is damaged: it is not JSON/);
  assert(warned(scene, /^Cannot use the witness: .*is damaged.*delete the record/));
  await scene.kill([scene.members()[1]]);
  await scene.run(3 * TIMEOUT);
  assertEquals(await scene.text(), text.slice(0, 40));
  await scene.store(`${text}\n`);
  await scene.until(scene.leader, 5 * TIMEOUT);
});

Deno.test("a witness that refuses all writes keeps its leader, is not flooded, and is named", async () => {
  await using scene = fleet(SHORT);
  let refusal;
  const witness = { ...scene.through(() => true), swap: (...call) => refusal?.() ?? scene.witness.swap(...call) };
  const first = scene.start({ witness });
  await scene.until(scene.leader);
  scene.vacancy();
  let tries = 0;
  scene.start({ witness, eligible: false });
  // The newcomer's check of the store is over, and the write that makes it a voter is still to come.
  await scene.until(() => Object.keys(first.nodes()).length === 2);
  for (
    const refuse of [() => Promise.resolve(false), () => new Promise(() => {}), () => Promise.reject(new Error("403"))]
  ) {
    refusal = () => (tries++, refuse());
    await scene.run(20 * TIMEOUT);
  }
  assertEquals([scene.vacancy(), first.quorum().witness.error, first.quorum().witness.isAway], [0, "403", true]);
  assert(warned(scene, /^Cannot write to the witness: /));
  assertLess(tries, 60);
  refusal = undefined;
  await scene.run(15 * TIMEOUT);
  assertEquals([await scene.sizes(), first.quorum().witness.error], [[2], null]);
});

Deno.test("a witness that returns the wrong types elects nobody, and the reason is given", async () => {
  const cases = [
    [{ read: () => ({ rows: [] }), swap: () => true }, /read\(\) must return a string or undefined, got an object/],
    [{ read: () => null, swap: () => ({ rowCount: 0 }) }, /swap\(\) must return true or false, got an object/],
    [{ read: () => new Promise(() => {}), swap() {} }, /elected, because the witness fails: no answer within 10000 ms/],
  ];
  for (const [witness, expected] of cases) {
    await using scene = fleet({ witness });
    const member = scene.start();
    await scene.run(12 * TIMEOUT);
    assertMatch(member.quorum().why, expected);
  }
});

Deno.test("a slow witness is enough", async () => {
  await using scene = fleet();
  scene.witness.set({ delay: 1500 });
  scene.add(2);
  await scene.until(scene.leader, 15 * TIMEOUT);
  scene.vacancy();
  await scene.run(60 * TIMEOUT);
  assertEquals(scene.vacancy(), 0);
});

Deno.test("members with and without a witness ignore each other, and nothing is founded meanwhile", async () => {
  await using scene = fleet({ patient: false });
  const sources = ["10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000"];
  const old = sources.slice(1).map((source) =>
    scene.start({ source, peers: sources, witness: undefined, patient: undefined })
  );
  const fresh = scene.start();
  await scene.run(10 * TIMEOUT);
  assertEquals([await scene.text(), Object.keys(fresh.nodes()).length, Object.keys(old[0].nodes()).length], [
    undefined,
    1,
    2,
  ]);
  assertMatch(fresh.quorum().why, /Stop all members once/);
  assert(
    warned(scene, /has a "witness" and this member has none/) && warned(scene, /has no "witness" and this member/),
  );
  await scene.close(old);
  await scene.until(() => fresh.isLeader(), 5 * TIMEOUT);
});

Deno.test("a member founds no cluster while a listed one is silent, until an outage has passed", async () => {
  await using scene = fleet(SHORT);
  scene.registry.set("10.0.9.9:7000", true);
  const member = scene.start();
  await scene.run(5 * TIMEOUT);
  assertMatch(member.quorum().why, /silent .*: 10\.0\.9\.9:7000\. This member waits for .*"patient": false/);
  await scene.until(scene.leader, 2 * TIMEOUT);
});

for (const patient of [true, undefined]) {
  Deno.test(`with patient: ${patient}, a newcomer that is cut off after a deletion is no second leader`, async () => {
    await using scene = fleet({ ...SHORT, patient });
    let isCut = false;
    const old = [1, 2, 3].map(() => scene.start({ witness: scene.through(() => !isCut) }));
    await scene.until(scene.leader);
    assertEquals(scene.network.now > SHORT.outage, patient === true);
    isCut = true;
    scene.witness.clear();
    scene.network.partition(old);
    const fresh = scene.start();
    await scene.until(() => fresh.isLeader(), 9 * TIMEOUT);
  });
}

Deno.test("a store that has gone back is repaired with a new lineage", async () => {
  await using scene = await settled(1, SHORT);
  const old = await scene.text();
  scene.add(2);
  await scene.run(4 * TIMEOUT);
  await scene.store(old);
  await scene.run(12 * TIMEOUT);
  assert(scene.leader() && (await scene.record()).lineage !== JSON.parse(old).lineage);
  assertEquals(await scene.sizes(), [3]);
});

Deno.test("voters that hear each other outwait a leader whose election the store has lost", async () => {
  const [short, long] = [15_000, 120_000];
  await using scene = fleet({ discovery: false, adaptiveOutage: true, interval: 500, timeout: 2500 });
  let served = "both";
  const start = (side, source) =>
    scene.start({ source, witness: scene.through(() => [side, "both"].includes(served)) });
  const outages = async () => (await scene.record()).sets.map(({ outage }) => outage);
  const near = [1, 2].map((port) => start("near", `10.0.0.1:${port}`));
  await scene.until(scene.leader);
  const standby = await scene.text();
  near.push(start("near", "10.0.0.1:3"));
  await scene.run(short);
  const far = [2, 3].map((host) => start("far", `10.0.0.${host}:1`));
  scene.network.partition(far);
  await scene.run(long);
  assertEquals([await scene.sizes(), await outages()], [[3], [short]]);

  served = "far";
  await scene.until(() => far.includes(scene.leader()));
  await scene.run(short);
  assertEquals(await outages(), [long]);

  served = "near";
  await scene.store(standby);
  await scene.run(long / 2);
  assert(far.includes(scene.leader()));
  assertEquals(near.map((member) => member.quorum().witness.waitsFor), ["blank", "blank", "blank"]);
  await scene.until(() => near.includes(scene.leader()), long / 2 + short);
});

Deno.test("the record has a key only where it is the only discovery, and the key survives a deletion", async () => {
  for (const options of [{}, { discovery: false, secret: "sixteen bytes or more" }]) {
    await using scene = await settled(2, options);
    assertEquals([(await scene.record()).key, await scene.sizes()], [undefined, [2]]);
  }
  await using scene = await settled(2, { ...SHORT, discovery: false });
  const { key } = await scene.record();
  assertMatch(key, /^[0-9a-f]{64}$/);
  scene.witness.clear();
  await scene.run(10 * TIMEOUT);
  assertEquals([(await scene.record()).key, await scene.sizes()], [key, [2]]);
  assert(
    !JSON.stringify([scene.warnings, scene.members().map((member) => [member.quorum(), member.nodes()])]).includes(key),
  );
});

Deno.test("a process that is neither listed nor has the secret gets no vote and does not lead", async () => {
  await using scene = await settled(2, SHORT);
  const stranger = scene.start({ peers: scene.members().map(({ source }) => source), weight: 9 });
  scene.registry.set(stranger.source, false);
  await scene.run(4 * TIMEOUT);
  await scene.leader().resign();
  await scene.run(4 * TIMEOUT);
  assertEquals([stranger.isLeader(), stranger.leader().id, await scene.sizes()], [false, scene.leader().id, [2]]);
});

Deno.test("a voter that closes while the witness is away says what that costs", async () => {
  await using scene = await settled(1);
  scene.witness.set({ away: true });
  const { now } = scene.network;
  await scene.close(scene.members());
  assertLess(scene.network.now - now, 2.1 * TIMEOUT);
  assert(warned(scene, /^The witness may not know of this voter's end.*unreachable.*wait for one "outage"/));
});

Deno.test("the voters follow the fleet even if no member may lead", async () => {
  await using scene = fleet({ eligible: false });
  const first = scene.add(3);
  await scene.run(4 * TIMEOUT);
  await scene.close(first.slice(1));
  assertEquals(await scene.sizes(), [1]);
});

Deno.test("the floor lifts the tokens of a later cluster whose clock is behind", async () => {
  await using scene = await settled(1);
  await scene.close(scene.members());
  const record = await scene.record();
  const floor = record.floor + 3 * 86_400_000;
  await scene.store(JSON.stringify({ ...record, floor }));
  const elections = scene.add(2).map((member) => member.election("reports"));
  await scene.until(() => scene.leader() && elections[0].leader());
  assertGreater(Math.min(scene.leader().leader().token, elections[0].leader().token), floor);
});

Deno.test("the error of a write is forgotten once that write is no longer due", async () => {
  await using scene = fleet(SHORT);
  let isRefusing = false;
  const swap = (...call) => isRefusing ? Promise.reject(new Error("403")) : scene.witness.swap(...call);
  const first = scene.start({ witness: { ...scene.through(() => true), swap } });
  await scene.until(scene.leader);
  isRefusing = true;
  const second = scene.start();
  await scene.until(() => first.quorum().witness.error === "403");
  await scene.close([second]);
  await scene.until(() => first.quorum().witness.error === null, 5 * TIMEOUT);
});

Deno.test("members of one place with the same port on other addresses prove nothing about each other", async () => {
  await using scene = fleet();
  for (const host of [1, 2, 3]) {
    scene.start({
      source: `127.0.0.${host}:7000`,
      witness: scene.through(() => true, "host"),
    });
  }
  await scene.until(scene.leader);
  scene.vacancy();
  await scene.run(5 * TIMEOUT);
  assertEquals([scene.vacancy(), (await scene.record()).version], [0, 1]);
});

Deno.test("a running member that the record lists as ended goes on as a new voter", async () => {
  await using scene = await settled(1);
  const record = await scene.record();
  const [{ boot }] = record.sets[0].voters;
  await scene.store(JSON.stringify({ ...record, version: record.version + 1, ended: [boot] }));
  await scene.run(6 * TIMEOUT);
  assert(scene.leader() && !(await scene.text()).includes(boot));
});

Deno.test("a founder that closes before it knows the outcome of its write still records its end", async () => {
  await using scene = fleet();
  let isLost = false;
  const swap = async (...call) => {
    const isStored = await scene.witness.swap(...call);
    if (isLost) return isStored;
    isLost = true;
    throw new Error("ECONNRESET");
  };
  const founder = scene.start({ witness: { ...scene.through(() => true), swap } });
  await scene.until(() => isLost);
  await scene.run(TIMEOUT / 20);
  await scene.close([founder]);
  assertEquals([(await scene.record()).ended.length, scene.warnings], [1, []]);
});

Deno.test("a member that does not vote notices soon that its witness is back", async () => {
  await using scene = await settled(3);
  const backAt = scene.network.now + 1900;
  const read = (...call) =>
    scene.network.now < backAt ? Promise.reject(new Error("starting")) : scene.witness.read(...call);
  const fourth = scene.start({ witness: { ...scene.through(() => true), read } });
  await scene.run(6 * TIMEOUT);
  assertEquals([fourth.quorum().witness.isAway, fourth.quorum().witness.error], [false, null]);
});

Deno.test("members whose witness knows of another record give up all leads at once, until it answers again", async () => {
  await using scene = fleet({ outage: 60_000 });
  let isSplit = false;
  const guarded = (call) => (...args) =>
    isSplit ? Promise.reject(withKind(new Error("two tables"), "split")) : scene.witness[call](...args);
  const members = [1, 2, 3].map(() => scene.start({ witness: { read: guarded("read"), swap: guarded("swap") } }));
  const elections = members.map((member) => member.election("report"));
  await scene.run(5 * TIMEOUT);
  isSplit = true;
  await scene.run(60_000 / 6 + 3 * TIMEOUT);
  assertEquals([scene.leader(), elections.some((each) => each.isLeader())], [undefined, false]);
  for (const member of members) assert(/neither leads nor runs jobs.*two tables/.test(member.quorum().why));
  isSplit = false;
  await scene.until(() => scene.leader() && elections.some((each) => each.isLeader()), 15 * TIMEOUT);
});
