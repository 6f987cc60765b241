import { assert, assertEquals, assertMatch } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { Switchboard } from "../../src/testing/switchboard.ts";
import { quiet } from "../../support/harness/members.ts";

const [FIRST, SECOND, UNFORWARDED] = [1, 2, 3].map((host) => `10.0.0.${host}:7`);

// Every datagram seems to come from a gateway, and none gets through to UNFORWARDED.
const { bind } = Switchboard.prototype;
Switchboard.prototype.bind = function (address, handlers) {
  const onDatagram = (bytes) => address !== UNFORWARDED && handlers.onDatagram(bytes, "172.17.0.1:7");
  return bind.call(this, address, { ...handlers, onDatagram });
};

function join(network, source, options) {
  const lines = [];
  const logger = { ...quiet, warn: (line) => line.includes("elsewhere") && lines.push(line) };
  return { member: network.join({ source, logger, ...options }), lines };
}

Deno.test("a member behind NAT joins without a warning or a counted drop, also after a partition", async () => {
  for (const hasWitness of [true, false]) {
    await using network = memoryNetwork();
    const options = hasWitness ? { cluster: "c", witness: network.witness() } : { peers: [FIRST], quorum: "none" };
    const first = join(network, FIRST, options);
    await network.advance(5000);
    const second = join(network, SECOND, options);
    await network.advance(5000);
    network.partition([first.member], [second.member]);
    await network.advance(20_000);
    network.heal();
    await network.advance(20_000);
    for (const { member, lines } of [first, second]) {
      assertEquals(Object.keys(member.nodes()).length, 2);
      assertEquals([lines, member.stats().dropped.elsewhere], [[], 0]);
    }
  }
});

Deno.test("a process that does not answer at the address that it advertises is reported", async () => {
  await using network = memoryNetwork();
  const options = { peers: [FIRST], quorum: "none" };
  const { member, lines } = join(network, FIRST, options);
  join(network, UNFORWARDED, options);
  await network.advance(20_000);
  assertEquals(lines.length, 1);
  assertMatch(lines[0], /does not answer there.*"advertise"/u);
  assert(member.stats().dropped.elsewhere > 0);
});
