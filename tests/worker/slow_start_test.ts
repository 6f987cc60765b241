/** What members log while they start with a distant store, in virtual time. */

import { assert, assertEquals } from "@std/assert";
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
