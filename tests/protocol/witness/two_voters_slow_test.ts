/** Two voters have none to spare, and a few lost datagrams must still cost neither a lease nor a write. */

import { assertEquals, assertLess } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";

/** Starts a replica on each of the `hosts`, and lets them settle. `expired` lists the leases that run out. */
async function settle(network, hosts) {
  const witness = network.witness();
  witness.set({ delay: 50 });
  const expired = [];
  const members = hosts.map((host, index) => {
    const source = `127.0.0.${host}:${7000 + index}`;
    const member = network.join({ cluster: "shop", source, witness, adaptiveOutage: true, outage: 20_000 });
    for (const election of [member, ...[..."abcdefghi"].map((name) => member.election(name))]) {
      election.on("resigned", ({ reason }) => reason === "lease-expired" && expired.push(source));
    }
    return member;
  });
  await network.advance(30_000);
  assertEquals(members.filter((member) => member.quorum().voters.length !== 2), []);
  return { witness, members, expired };
}

for (const hosts of [[1, 2], [1, 1, 2]]) {
  Deno.test(`${hosts.length} replicas on two machines keep their leads and voters through 30 % loss`, async () => {
    await using network = memoryNetwork({ delay: [1, 2] });
    const { witness, expired } = await settle(network, hosts);
    const { writes } = witness;
    network.set({ loss: 0.3 });
    await network.advance(120_000);
    network.set({ loss: 0 });
    assertEquals([expired, witness.writes - writes], [[], 0]);
  });
}

Deno.test("an answer that waits for the next heartbeat of a calm voter causes no retries", async () => {
  await using network = memoryNetwork();
  const { members } = await settle(network, [1, 1, 1, 1, 1, 1, 1, 2]);
  const sent = () => members.reduce((sum, member) => sum + member.stats().sent, 0);
  const sentWith = async (delay) => {
    const before = sent();
    network.set({ delay });
    await network.advance(10_000);
    return sent() - before;
  };
  const steady = await sentWith(1);
  assertLess(await sentWith([1, 30]), 1.05 * steady);
});
