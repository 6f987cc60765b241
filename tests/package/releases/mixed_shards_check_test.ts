/** Runs the core and the wire of 0f30aa5, which moves each shard to its top rank, beside today's in virtual time. */

import { assert, assertEquals } from "@std/assert";
import { resignationFor } from "../../support/harness/relocation.ts";
import type { InputEvent } from "../../../src/core/input.ts";
import { createMember, type MemberState, step } from "../../../src/core/step.ts";
import { createWire, type Wire } from "../../../src/wire/wire.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const SHARDS = Array.from({ length: 12 }, (_, index) => `orders-${index}`);
const ADDRESSES = [1, 2, 3].map((host) => `10.0.0.${host}:7000`);
const TIMEOUT = 500;
const EPOCH = 1_750_000_000_000;
/** The time between two ticks, and the delay of a datagram, in ms. */
const TICK = 5;

const TODAY = { createMember, step, createWire };
type Code = typeof TODAY;

interface Member {
  readonly code: Code;
  readonly state: MemberState;
  readonly wire: Wire;
  readonly inbox: { readonly source: string; readonly bytes: Uint8Array }[];
}

class MixedCluster {
  /** The index of the member that last won each shard. */
  readonly owners = new Map<string, number>();
  readonly #members: Member[] = [];
  #now = 0;
  #starts = 0;
  #wins = 0;

  /** Starts a member, in place of the one with that index. */
  start(index: number, code: Code): void {
    const seed = ++this.#starts;
    const boot = `${seed}`.padStart(16, "0");
    const config = {
      id: `m${index}`,
      boot,
      address: ADDRESSES[index]!,
      weight: 0,
      eligible: true,
      preemptAfter: undefined,
      interval: 100,
      timeout: TIMEOUT,
      drift: 0.01,
      quarantine: TIMEOUT,
      quorum: "majority" as const,
      sealed: false,
      rumorBytes: 700,
      lifeguard: true,
      seed,
      nonceSeed: Array(12).fill(seed),
    };
    const state = code.createMember(config, { now: this.#now, wall: EPOCH + this.#now });
    this.#members[index] = { code, state, wire: code.createWire({ cluster: "mixed", boot, secrets: [] }), inbox: [] };
    this.#step(index, { kind: "peers", addresses: ADDRESSES, clusterSize: ADDRESSES.length });
    for (const election of SHARDS) {
      this.#step(index, { kind: "enter", election, byWeight: false, rebalances: true, isShard: true });
    }
  }

  /** Runs for 15 timeouts, and returns how often a shard was won. */
  run(): number {
    this.#wins = 0;
    for (const end = this.#now + 15 * TIMEOUT; this.#now < end; this.#now += TICK) {
      for (const [index, { inbox, wire }] of this.#members.entries()) {
        for (const { source, bytes } of inbox.splice(0)) {
          const opened = wire.open(bytes);
          assert(opened.ok, `member ${index} cannot read a datagram from ${source}`);
          const { from, cookie, payload: message } = opened.packet;
          if (message.kind !== "data") this.#step(index, { kind: "packet", source, from, cookie, message });
        }
        this.#step(index, { kind: "tick" });
      }
    }
    return this.#wins;
  }

  get shares(): number[] {
    return ADDRESSES.map((_, index) => [...this.owners.values()].filter((owner) => owner === index).length);
  }

  #step(index: number, event: InputEvent): void {
    const { code, state, wire } = this.#members[index]!;
    const resignations: InputEvent[] = [];
    for (const effect of code.step(state, { ...event, now: this.#now, wall: EPOCH + this.#now })) {
      if (effect.kind === "relocate") resignations.push(resignationFor(effect));
      else if (effect.kind === "send") {
        const bytes = wire.seal(effect.cookie, effect.message).slice();
        this.#members[ADDRESSES.indexOf(effect.address)]?.inbox.push({ source: ADDRESSES[index]!, bytes });
      } else if (effect.kind === "elected" && effect.election !== undefined) {
        this.owners.set(effect.election, index);
        this.#wins += 1;
      }
    }
    for (const resignation of resignations) this.#step(index, resignation);
  }
}

Deno.test(skipIf(await whyNoHistory(), "shards rest at each stage of an upgrade and a rollback"), async () => {
  const release = await loadRelease("0f30aa5", "core/citizen", "wire/wire");
  const cluster = new MixedCluster();
  for (const index of ADDRESSES.keys()) cluster.start(index, release);
  cluster.run();
  const byRank = new Map(cluster.owners);
  assertEquals(byRank.size, SHARDS.length);
  assert(cluster.shares.some((share) => share !== 4), "ranks alone must be uneven, or the two ways would agree");
  for (const code of [TODAY, release]) {
    for (const index of ADDRESSES.keys()) {
      cluster.start(index, code);
      cluster.run();
      if (code === TODAY && index === ADDRESSES.length - 1) assertEquals(cluster.shares, [4, 4, 4]);
      else assertEquals(cluster.owners, byRank);
      assertEquals(cluster.run(), 0, `moves in a calm cluster after member ${index} was replaced`);
    }
  }
});
