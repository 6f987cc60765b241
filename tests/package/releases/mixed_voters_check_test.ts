/**
 * Runs members of releases beside today's in virtual time. On two machines, those of 0.4.0 want three voters. Later ones
 * say with a flag of wire 2.3 that they accept two. Those of 0.5.0 know no zones. Later ones say with a flag of
 * wire 2.4 that they go by them.
 */

import { assert, assertEquals, assertLess } from "@std/assert";
import { Democracy } from "../../../src/api/democracy.ts";
import { onPlatform } from "../../../src/host/platform.ts";
import { localPorts } from "../../../src/ipc/port.ts";
import { MemoryWitness } from "../../../src/testing/memory_witness.ts";
import { Switchboard } from "../../../src/testing/switchboard.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { serve } from "../../../src/worker/serve.ts";
import { quiet } from "../../support/harness/members.ts";
import { skipIf } from "../../tools.ts";
import { Registry } from "../../protocol/witness/fleet.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const [SHORT, LONG] = [15_000, 120_000];
const MODULES = ["api/democracy", "worker/serve", "ipc/port"];
const today = { Democracy, serve, localPorts };

class MixedFleet {
  members = [];
  /** The ms without a leader. */
  vacant = 0;
  #clock = new VirtualClock(1);
  #switchboard = new Switchboard(this.#clock);
  #witness = new MemoryWitness(this.#clock);
  #port = 0;
  #registry = new Registry();

  /** `zoneOf` returns the zone of a host. With it, the members have a discovery that tells the zones. */
  constructor(eligible, zoneOf) {
    this.eligible = eligible;
    this.zoneOf = zoneOf;
  }

  start({ Democracy, serve, localPorts }, host) {
    const [clock, source] = [this.#clock, `${host}:${++this.#port}`];
    const start = () => {
      const [near, far] = localPorts();
      serve(far, (_, handlers) => Promise.resolve(this.#switchboard.bind(source, handlers)), clock);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const shared = { cluster: "shop", witness: this.#witness, adaptiveOutage: true, interval: 330, broadcast: false };
    const own = { source, id: source, weight: this.#port, eligible: this.eligible, logger: quiet };
    if (this.zoneOf) own.peers = this.#registry;
    this.members.push(new Democracy(onPlatform({ ...shared, ...own }, { clock, scope: "", start })));
    this.#list(source, true);
    return this.members.at(-1);
  }

  run(ms, isOver = () => false) {
    let [last, leaders] = [this.#clock.now(), 1];
    return this.#clock.run(ms, () => {
      if (leaders === 0) this.vacant += this.#clock.now() - last;
      [last, leaders] = [this.#clock.now(), this.members.filter((member) => member.isLeader()).length];
      assertLess(leaders, 2);
      return isOver();
    });
  }

  /** Replaces the oldest member, as a rolling update with a surge does. */
  async replace(code) {
    const fresh = this.start(code, this.members[0].source.split(":")[0]);
    assert(await this.run(5000, () => fresh.isReady()), "a new member is ready soon");
    await this.closeOldest();
  }

  async closeOldest() {
    await Promise.all([this.members[0].close(), this.run(5000)]);
    this.#list(this.members.shift().source, false);
  }

  #list(source, isListed) {
    const zones = this.members.map(({ source }) => [source, this.zoneOf?.(source.split(":")[0])]);
    this.#registry.set(source, isListed);
    this.#registry.tell({ zones: Object.fromEntries(zones) });
  }

  /** Returns the number of voters and their outage, once the members have settled and ceased to write. */
  async atRest() {
    await this.run(LONG + 5000);
    const { writes } = this.#witness;
    await this.run(10_000);
    assertEquals(this.#witness.writes, writes);
    return JSON.parse(await this.#witness.read("shop")).sets.flatMap(({ voters, outage }) => [voters.length, outage]);
  }
}

Deno.test(skipIf(await whyNoHistory(), "three members on two machines roll from 0.4.0 and back"), async () => {
  const old = await loadRelease("0353c7dd", ...MODULES);
  // Without a leader, every member tends the record.
  for (const eligible of [true, false]) {
    const fleet = new MixedFleet(eligible);
    for (const host of [1, 1, 2]) fleet.start(old, `10.0.0.${host}`);
    assertEquals(await fleet.atRest(), [3, LONG]);
    fleet.vacant = 0;
    for (const code of [today, today]) await fleet.replace(code);
    assertEquals((await fleet.atRest())[0], 3);
    await fleet.replace(today);
    // The outage was shortened twice, so its return is damped.
    await fleet.run(2 * LONG);
    assertEquals(await fleet.atRest(), [2, LONG]);
    await fleet.replace(old);
    assertEquals(await fleet.atRest(), [3, SHORT]);
    for (const code of [old, old]) await fleet.replace(code);
    assertEquals((await fleet.atRest())[0], 3);
    if (eligible) assertLess(fleet.vacant, 100);
    while (fleet.members.length > 0) await fleet.closeOldest();
  }
});

Deno.test(
  skipIf(await whyNoHistory(), "members of 0.5.0 and of today agree on two voters on two machines"),
  async () => {
    const old = await loadRelease("2ec2b144", ...MODULES);
    for (const [many, one] of [[old, today], [today, old]]) {
      const fleet = new MixedFleet(true);
      // Whichever of them leads must read the flag of the other version.
      for (const [code, host] of [[many, 1], [one, 1], [many, 2]]) fleet.start(code, `10.0.0.${host}`);
      assertEquals(await fleet.atRest(), [2, LONG]);
      while (fleet.members.length > 0) await fleet.closeOldest();
    }
  },
);

Deno.test(skipIf(await whyNoHistory(), "three members in two zones roll from 0.5.0 and back"), async () => {
  const old = await loadRelease("2ec2b144", ...MODULES);
  for (const eligible of [true, false]) {
    const fleet = new MixedFleet(eligible, (host) => host === "10.0.0.3" ? "south" : "north");
    for (const host of [1, 2, 3]) fleet.start(old, `10.0.0.${host}`);
    assertEquals(await fleet.atRest(), [3, LONG]);
    fleet.vacant = 0;
    for (const code of [today, today]) await fleet.replace(code);
    // `atRest` fails if the two versions overwrite each other.
    assertEquals((await fleet.atRest())[0], 3);
    await fleet.replace(today);
    assertEquals((await fleet.atRest())[0], 2);
    await fleet.replace(old);
    // Only a leader may go by zones beside an older member.
    assertEquals((await fleet.atRest())[0], eligible ? 2 : 3);
    for (const code of [old, old]) await fleet.replace(code);
    assertEquals((await fleet.atRest())[0], 3);
    if (eligible) assertLess(fleet.vacant, 100);
    while (fleet.members.length > 0) await fleet.closeOldest();
  }
});

Deno.test(skipIf(await whyNoHistory(), "members of 0.6.0 and of today agree on two voters in two zones"), async () => {
  const old = await loadRelease("7a7a5afd", ...MODULES);
  for (const [many, one] of [[old, today], [today, old]]) {
    // Nobody is eligible, because a leader goes by zones whatever the flags of its peers say.
    const fleet = new MixedFleet(false, (host) => host === "10.0.0.3" ? "south" : "north");
    for (const [code, host] of [[many, 1], [one, 2], [many, 3]]) fleet.start(code, `10.0.0.${host}`);
    assertEquals(await fleet.atRest(), [2, LONG]);
    while (fleet.members.length > 0) await fleet.closeOldest();
  }
});
