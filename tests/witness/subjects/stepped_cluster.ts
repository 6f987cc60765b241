/**
 * Members that use UDP on loopback and a real store, under a virtual clock. The clock stands still while a datagram
 * or a call to the store is under way. So a long wait takes no time, and a busy machine does not change what happens.
 *
 * @module
 */

import { assert, assertLess } from "@std/assert";
import { Democracy } from "../../../src/api/democracy.ts";
import type { WitnessRecord } from "../../../src/core/message/record.ts";
import { onPlatform } from "../../../src/host/platform.ts";
import type { Witness } from "../../../src/contracts/witness.ts";
import { localPorts } from "../../../src/ipc/port.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import type { Bind } from "../../../src/transport/datagram.ts";
import { bindUdp } from "../../../src/transport/udp.ts";
import { parseRecord } from "../../../src/wire/record_text.ts";
import { serve } from "../../../src/worker/serve.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { quiet } from "../../../support/harness/members.ts";
import { until } from "../../../support/harness/waiting.ts";
import { NEVER } from "../support.ts";

export const TIMEOUT = 1000;
export const OUTAGE = 60_000;

const CLUSTER = "stepped";
const TODAY = { Democracy, serve, localPorts, bindUdp };
/** The modules that have those exports, for `loadRelease`. */
export const MEMBER_MODULES = ["api/democracy", "worker/serve", "ipc/port", "transport/udp"];

/** The exports that a member is made of, of today or of a release. */
export type MemberCode = typeof TODAY;

/** A member, and what it can reach. */
export interface SteppedMember {
  readonly democracy: Democracy;
  hasNetwork: boolean;
  hasStore: boolean;
  canWrite: boolean;
}

/** A write that the store has accepted. */
export interface Write extends WitnessRecord {
  readonly at: number;
  readonly by: SteppedMember;
}

export class SteppedCluster implements AsyncDisposable {
  readonly writes: Write[] = [];
  /** The writers whose swap has found another text. */
  readonly refused: SteppedMember[] = [];
  readonly #clock = new VirtualClock(1);
  readonly #store: Witness;
  readonly #peers: readonly string[];
  readonly #members = new Set<SteppedMember>();
  /** For each bound address, how many datagrams are on their way to it. */
  readonly #inFlight = new Map<string, number>();
  #openCalls = 0;

  private constructor(store: Witness, peers: readonly string[]) {
    this.#store = store;
    this.#peers = peers;
  }

  static async open(store: Witness, size: number): Promise<SteppedCluster> {
    return new SteppedCluster(store, (await freeAddresses(size)).sort());
  }

  get now(): number {
    return this.#clock.now();
  }

  /** The last write. */
  get stored(): Write | undefined {
    return this.writes.at(-1);
  }

  /** Starts a member at one of the addresses. A lower `index` has an earlier turn to write. */
  start(index: number, code: MemberCode = TODAY): SteppedMember {
    const clock = this.#clock;
    const start = () => {
      const [near, far] = code.localPorts<never, never>();
      code.serve(far, this.#binder(code.bindUdp, () => member), clock);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const options = {
      ...{ cluster: CLUSTER, source: this.#peers[index]!, peers: this.#peers, broadcast: false as const },
      ...{ witness: this.#witness(() => member), patient: false, timeout: TIMEOUT, outage: OUTAGE, logger: quiet },
    };
    const democracy = new code.Democracy(onPlatform(options, { clock, scope: "", start }));
    const member: SteppedMember = { democracy, hasNetwork: true, hasStore: true, canWrite: true };
    this.#members.add(member);
    return member;
  }

  /** Ends members without a word to their peers or the store. */
  async crash(...members: SteppedMember[]): Promise<void> {
    for (const member of members) member.hasNetwork = member.hasStore = false;
    const closing = members.map((member) => member.democracy.close().then(() => this.#members.delete(member)));
    await this.until("the members have closed", () => members.every((member) => !this.#members.has(member)));
    await Promise.all(closing);
  }

  /** Lets time pass until the condition holds. Throws if two members lead meanwhile. */
  async until(what: string, isSo: () => boolean): Promise<void> {
    const end = this.now + 2 * OUTAGE;
    const look = (): boolean => {
      assertLess([...this.#members].filter(({ democracy }) => democracy.isLeader()).length, 2, "two members lead");
      return this.#isBusy() || isSo();
    };
    while (await this.#clock.run(end - this.now, look) && this.#isBusy()) {
      await until("the store and the sockets have answered", () => !this.#isBusy(), 60_000, 0);
    }
    assert(isSo(), `Two outages have passed before ${what}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.crash(...this.#members);
  }

  #isBusy(): boolean {
    return this.#openCalls > 0 || [...this.#inFlight.values()].some((count) => count > 0);
  }

  async #track<Result>(call: () => Promise<Result>): Promise<Result> {
    this.#openCalls += 1;
    try {
      return await call();
    } finally {
      this.#openCalls -= 1;
    }
  }

  #witness(member: () => SteppedMember): Witness {
    const call = <Result>(use: () => Promise<Result>): Promise<Result> =>
      member().hasStore ? this.#track(use) : Promise.reject(new Error("the store is out of reach"));
    // No call is aborted, so that `writes` misses none that the store has accepted.
    return {
      read: (key) => call(() => this.#store.read(key, NEVER)),
      swap: (key, expected, next) =>
        call(async () => {
          if (!member().canWrite) throw new Error("the store takes no write");
          const isStored = await this.#store.swap(key, expected, next, NEVER);
          if (key !== CLUSTER) return isStored;
          if (isStored) this.writes.push({ ...parseRecord(next, key).record, at: this.now, by: member() });
          else this.refused.push(member());
          return isStored;
        }),
    };
  }

  #binder(bind: Bind, member: () => SteppedMember): Bind {
    const inFlight = this.#inFlight;
    return async (source, handlers, ...rest) => {
      const onDatagram = (bytes: Uint8Array, from: string): void => {
        if (!this.#peers.includes(from) || !inFlight.has(source)) return;
        inFlight.set(source, inFlight.get(source)! - 1);
        if (member().hasNetwork) handlers.onDatagram(bytes, from);
      };
      const socket = await this.#track(() => bind(source, { ...handlers, onDatagram }, ...rest));
      inFlight.set(source, 0);
      return {
        address: socket.address,
        send(bytes, to) {
          if (!member().hasNetwork || !inFlight.has(to)) return;
          inFlight.set(to, inFlight.get(to)! + 1);
          socket.send(bytes, to);
        },
        close: () => (inFlight.delete(source), this.#track(() => socket.close())),
      };
    };
  }
}
