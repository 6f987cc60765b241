/** A member that lacks a quorum, or cannot start its shards, leaves the others in peace. All in virtual time. */

import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import type { Democracy, Options, Shard } from "../../mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { Switchboard } from "../../src/testing/switchboard.ts";

const TIMEOUT = 1000;
const CALM = 10 * TIMEOUT;

/** Members that run shards. The last one is the unfit one. */
class Fleet implements AsyncDisposable {
  readonly network = memoryNetwork();
  readonly members: Democracy[];
  readonly names: string[];
  readonly last: number;
  /** Whether datagrams from one member to another are lost. */
  isCut = (_from: number, _to: number): boolean => false;
  /** Runs at each start on the last member, and may fail it. */
  onLastStart = (_name: string): unknown => undefined;
  readonly #running: Set<string>[];
  readonly #bind = Switchboard.prototype.bind;
  #stops = 0;

  constructor(size: number, shards: number, options?: (fleet: Fleet, index: number, all: string[]) => Options) {
    const sources = Array.from({ length: size }, (_, index) => `10.0.0.${index + 1}:7000`);
    const bind = this.#bind;
    const isCut = (from: string, to: string) => this.isCut(sources.indexOf(from), sources.indexOf(to));
    Switchboard.prototype.bind = function (address, handlers) {
      const socket = bind.call(this, address, handlers);
      return { ...socket, send: (bytes, to) => void (isCut(address, to) || socket.send(bytes, to)) };
    };
    this.last = size - 1;
    this.names = Array.from({ length: shards }, (_, index) => `orders-${index}`);
    this.#running = sources.map(() => new Set());
    this.members = sources.map((source, index) => {
      const own = options?.(this, index, sources) ?? { peers: sources };
      return this.network.join({ id: `app-${index}`, source, interval: 200, timeout: TIMEOUT, ...own });
    });
  }

  /** How many shards each member runs, in ascending order but for the last member's. */
  get counts(): number[] {
    const sizes = this.#running.map(({ size }) => size);
    return [...sizes.slice(0, -1).sort((a, b) => a - b), sizes.at(-1)!];
  }

  spread(indexes: Iterable<number> = this.members.keys()): void {
    for (const index of indexes) {
      this.members[index]!.spread(this.names, { start: (shard) => this.#start(index, shard) });
    }
  }

  elect(): void {
    for (const [index, member] of this.members.entries()) {
      for (const name of this.names) {
        void member.election(name).whileLeading(({ token, signal }) => {
          this.#start(index, { name, token, signal });
          return new Promise((resolve) => signal.addEventListener("abort", resolve));
        });
      }
    }
  }

  #start(index: number, { name, signal }: Shard): unknown {
    this.#running[index]!.add(name);
    signal.addEventListener("abort", () => {
      this.#running[index]!.delete(name);
      if (index !== this.last) this.#stops += 1;
    });
    return index === this.last ? this.onLastStart(name) : undefined;
  }

  /** Lets time pass, and returns how often a shard was stopped on a healthy member. */
  async stopsIn(ms: number): Promise<number> {
    this.#stops = 0;
    await this.network.advance(ms);
    return this.#stops;
  }

  /** Cuts the last member off from all peers but these, in both directions. */
  isolate(reached: (index: number) => boolean): void {
    this.isCut = (from, to) => (from === this.last && !reached(to)) || (to === this.last && !reached(from));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.heal();
    await this.network.close().finally(() => Switchboard.prototype.bind = this.#bind);
  }

  heal(): void {
    this.isCut = () => false;
  }
}

function fail(): never {
  throw new Error("no database");
}

/** Asserts that nothing moves during the cut, and that the last member gets its share back after it. */
async function assertRests(fleet: Fleet, cut: () => void, during?: number[]): Promise<void> {
  await fleet.network.advance(CALM);
  const before = fleet.counts;
  assert(before.at(-1)! > 0);
  cut();
  await fleet.network.advance(CALM);
  assertEquals(await fleet.stopsIn(15 * TIMEOUT), 0);
  assertEquals(fleet.counts.at(-1), 0);
  assertEquals(fleet.counts.reduce((sum, count) => sum + count), fleet.names.length);
  if (during !== undefined) assertEquals(fleet.counts, during);
  fleet.heal();
  await fleet.network.advance(6 * TIMEOUT);
  assertEquals(fleet.counts, before);
}

Deno.test("a member that reaches one peer but no quorum is offered no shards until it does", async () => {
  await using fleet = new Fleet(5, 20);
  fleet.spread();
  await assertRests(fleet, () => fleet.isolate((index) => index === 0), [5, 5, 5, 5, 0]);
});

Deno.test("with a witness, a member that only one peer hears is offered no shards", async () => {
  let witness: Options["witness"];
  await using fleet = new Fleet(
    5,
    20,
    ({ network }) => ({ cluster: "orders", witness: witness ??= network.witness() }),
  );
  fleet.spread();
  await assertRests(fleet, () => fleet.isCut = (from, to) => from === fleet.last && to !== 0, [5, 5, 5, 5, 0]);
});

Deno.test("in a large cluster, a member that reaches no voter is offered no shards", async () => {
  await using fleet = new Fleet(12, 24, (_, __, peers) => ({ peers, voters: peers.slice(0, 3) }));
  fleet.spread();
  await assertRests(fleet, () => fleet.isolate((index) => index >= 3));
});

Deno.test("a member without a quorum is offered no named elections either", async () => {
  await using fleet = new Fleet(5, 20);
  fleet.elect();
  await assertRests(fleet, () => fleet.isolate((index) => index === 0));
});

Deno.test("shards get a new owner when no candidate hears that the old one has lost its quorum", async () => {
  await using fleet = new Fleet(5, 12);
  fleet.spread([1, 2, 3, 4]);
  await assertRests(fleet, () => fleet.isolate((index) => index === 0), [0, 4, 4, 4, 0]);
});

Deno.test("a member that has a quorum keeps its shards although two peers do not reach it", async () => {
  await using fleet = new Fleet(5, 20);
  fleet.spread();
  await fleet.network.advance(CALM);
  let starts = 0;
  fleet.onLastStart = () => starts++;
  fleet.isolate((index) => index < 2);
  assertEquals([await fleet.stopsIn(2 * CALM), starts, fleet.counts], [0, 0, [4, 4, 4, 4, 4]]);
});

for (const failure of ["start throws", "start rejects", "mint fails"]) {
  Deno.test(`a member whose ${failure} tries one shard ever more rarely, and gets its share once it can`, async () => {
    let isSick = true;
    await using fleet = new Fleet(3, 12, ({ last }, index, peers) => {
      const mint = ({ term }: { term: number }) => isSick && index === last ? fail() : term;
      return failure === "mint fails" ? { peers, fencing: { mint } } : { peers };
    });
    fleet.onLastStart = () => isSick && (failure === "start throws" ? fail() : fleet.network.sleep(3000).then(fail));
    fleet.spread([0, 1]);
    await fleet.network.advance(CALM);
    fleet.spread([2]);
    // Its share, and the trials after 8 and 16 more timeouts. The next is due after another 32.
    assertEquals(await fleet.stopsIn(45 * TIMEOUT), 4 + 2);
    assertEquals(await fleet.stopsIn(15 * TIMEOUT), 0);
    assertEquals(fleet.counts, [6, 6, 0]);
    isSick = false;
    assertEquals(await fleet.stopsIn(35 * TIMEOUT), 4);
    assertEquals(fleet.counts, [4, 4, 4]);
  });
}

Deno.test("a member that cannot start one shard gets another, and then nothing moves", async () => {
  await using fleet = new Fleet(3, 12);
  let bad: string | undefined;
  fleet.onLastStart = (name) => name === (bad ??= name) && fail();
  fleet.spread([0, 1]);
  await fleet.network.advance(CALM);
  fleet.spread([2]);
  assertLessOrEqual(await fleet.stopsIn(2 * CALM), 4 + 1);
  assertEquals(fleet.counts, [4, 4, 4]);
  assertEquals(await fleet.stopsIn(4 * CALM), 0);
});

Deno.test("a member that cannot start one shard still gives a new member its share", async () => {
  await using fleet = new Fleet(2, 12);
  fleet.onLastStart = (name) => name === "orders-0" && fail();
  fleet.spread([1]);
  await fleet.network.advance(7 * CALM);
  fleet.spread([0]);
  await fleet.network.advance(5 * TIMEOUT);
  assertLessOrEqual(fleet.counts[1]!, 6);
});

Deno.test("a member on probation gives a new member only what it has beyond its share", async () => {
  await using fleet = new Fleet(4, 36);
  // Shards that no other member lists do not count towards that share.
  fleet.members[3]!.spread([..."abcdefgh"], { start() {} });
  let bad: string | undefined;
  const started: string[] = [];
  fleet.onLastStart = (name) => started.push(name) && name === (bad ??= name) && fleet.network.sleep(2000).then(fail);
  fleet.spread([0, 1]);
  await fleet.network.advance(CALM);
  fleet.spread([3]);
  await fleet.network.until(() => fleet.counts[3] === 12);
  await fleet.network.until(() => fleet.counts[3] === 11);
  fleet.spread([2]);
  assertEquals(await fleet.stopsIn(5 * TIMEOUT), 3 + 4);
  assertEquals([fleet.counts, started.length], [[9, 9, 9, 9], 12]);
});

Deno.test("a member on probation takes the shards that nobody else can", async () => {
  await using fleet = new Fleet(3, 12);
  fleet.onLastStart = fail;
  fleet.spread([0, 1]);
  await fleet.network.advance(CALM);
  fleet.spread([2]);
  await fleet.network.advance(35 * TIMEOUT);
  fleet.onLastStart = () => {};
  for (const member of fleet.members.slice(0, 2)) void member.update({ eligible: false });
  await fleet.network.advance(5 * TIMEOUT);
  assertEquals(fleet.counts, [0, 0, 12]);
});
