/** What members log while they start with a distant store, in virtual time. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { Democracy, Witness } from "../../mod.ts";
import { type MemoryNetwork, memoryNetwork } from "../../src/testing/mod.ts";

/** Starts three members, whose calls to the store each wait for `travel`. */
function start(network: MemoryNetwork, travel: () => Promise<void>): { members: Democracy[]; warnings: string[] } {
  const store = network.witness();
  const witness: Witness = {
    read: (...args) => travel().then(() => store.read(...args)),
    swap: (...args) => travel().then(() => store.swap(...args)),
  };
  const warnings: string[] = [];
  const warn = (text: string): void => void warnings.push(text);
  const logger = { debug(): void {}, info(): void {}, warn, error: warn };
  const members = [1, 2, 3].map((host) =>
    network.join({ cluster: "shop", source: `10.0.0.${host}:7000`, witness, logger })
  );
  return { members, warnings };
}

/** A round trip takes 300 ms, once the login and a new table have taken `setup` ms. */
function distant(network: MemoryNetwork, setup: number): () => Promise<void> {
  const connected = network.sleep(setup);
  return () => connected.then(() => network.sleep(300));
}

for (const setup of [1200, 3300]) {
  Deno.test(`a healthy start is silent if the connection takes ${setup} ms`, async () => {
    await using network = memoryNetwork();
    const { members, warnings } = start(network, distant(network, setup));
    await network.advance(12_000);
    assert(members.every((member) => member.leader() !== null));
    assertEquals(warnings, []);
  });
}

for (
  const [name, travel, ms] of [
    ["fails", () => Promise.reject(new Error("refused")), 2500],
    ["is silent", () => new Promise<void>(() => {}), 5500],
  ] as const
) {
  Deno.test(`a store that ${name} from the start is reported within ${ms} ms`, async () => {
    await using network = memoryNetwork();
    const { warnings } = start(network, travel);
    await network.advance(ms);
    assertEquals(warnings.filter((text) => text.startsWith("Cannot use the witness")).length, 3);
  });
}

Deno.test("members that cannot reach each other say so within 10 s of a slow start", async () => {
  await using network = memoryNetwork();
  const { members, warnings } = start(network, distant(network, 3300));
  network.partition(...members.map((member) => [member]));
  await network.advance(10_500);
  assert(warnings.length >= 2);
});

const BLAMES_VOTERS = /UDP|does not answer|silent/u;

/** Starts a leader, and then a newcomer. `travel` gets "leader" or "newcomer" and the key, and may delay the call. */
async function joinLate(network, travel) {
  const store = network.witness();
  const warnings = [];
  const join = (who, host, warn) =>
    network.join({
      cluster: "shop",
      source: `10.0.0.${host}:7000`,
      logger: { debug() {}, info() {}, warn, error: warn },
      witness: {
        read: async (key, ...rest) => (await travel(who, key), store.read(key, ...rest)),
        swap: async (key, ...rest) => (await travel(who, key), store.swap(key, ...rest)),
      },
    });
  const leader = join("leader", 1, () => {});
  await network.advance(5000);
  assert(leader.isLeader());
  return { leader, warnings, newcomer: join("newcomer", 2, (text) => warnings.push(text)) };
}

/** Holds the calls that `isLate` picks until 14 s after the newcomer's start. */
function lateCalls(network, isLate) {
  const over = network.sleep(5000 + 14_000);
  return (who, key) => isLate(who, key) && over.then(() => network.sleep(100));
}

for (
  const [what, isLate] of [
    ["its first read", (who) => who === "newcomer"],
    ["the write of its nonce", (who, key) => who === "newcomer" && key.includes("admission")],
    ["the voter's read of its nonce", (who, key) => who === "leader" && key.includes("admission")],
  ]
) {
  Deno.test(`a newcomer blames neither the voter nor UDP if ${what} is late`, async () => {
    await using network = memoryNetwork();
    const { leader, newcomer, warnings } = await joinLate(network, lateCalls(network, isLate));
    await network.advance(25_000);
    assertEquals(newcomer.leader()?.id, leader.id);
    assertEquals(warnings.filter((text) => !text.startsWith("Cannot use the witness") && BLAMES_VOTERS.test(text)), []);
  });

  Deno.test(`a newcomer whose datagrams are lost says so, even if ${what} is late`, async () => {
    await using network = memoryNetwork();
    const { leader, newcomer, warnings } = await joinLate(network, lateCalls(network, isLate));
    network.partition([leader], [newcomer]);
    await network.advance(20_000);
    assert(warnings.some((text) => text.includes("Open the members' UDP ports")), warnings.join("\n"));
  });
}

Deno.test("a newcomer reports an admission that does not end, and then the silence that follows it", async () => {
  await using network = memoryNetwork();
  const travel = (who, key) => who === "leader" && key.includes("admission") && Promise.reject(new Error("down"));
  const { leader, newcomer, warnings } = await joinLate(network, travel);
  await network.advance(14_000);
  assertEquals(warnings.length, 1);
  for (const text of [warnings[0], newcomer.quorum().why]) assertMatch(text, /not admitted it yet: 10\.0\.0\.1:7000/u);
  network.partition([leader], [newcomer]);
  await network.advance(5000);
  for (const text of [warnings[1], newcomer.quorum().why]) assertMatch(text, BLAMES_VOTERS);
});
