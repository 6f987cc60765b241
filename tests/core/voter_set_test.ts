import { assert, assertEquals } from "@std/assert";
import * as fc from "fast-check";
import { startKernel } from "../../support/harness/kernel.ts";
import { advance, leaseLength } from "../../src/core/lease/mod.ts";
import { noteLeave, notePromise, retire, takeVoters } from "../../src/core/voters/mod.ts";
import { quorumOf, VoterSet } from "../../src/core/voters/voter_set.ts";

/** Returns the time that `needed` of the voters with these times have reached. */
function leaseFrom(times, needed) {
  const addresses = times.map((_, index) => String(index));
  return new VoterSet(0, { addresses, size: times.length, needed }).quorumTime((address) => times[address]);
}

/** The member "a". `list` says that all of these peers vote beside it. */
function listedMember() {
  const kernel = startKernel({ address: "a", boot: "own", timeout: 1000, drift: 0 }, { now: 0, wall: 0 });
  const { voters } = kernel.context;
  const list = (peers: string, clusterSize = peers.length + 1) =>
    takeVoters(voters.listed, { addresses: [...peers], clusterSize }, false);
  return { voters, list, at: (now: number) => advance(kernel, { now, wall: now }) };
}

Deno.test("a dropped voter is not retired while a vote of it may be in force, unless it leaves idle", () => {
  const { voters, list, at } = listedMember();
  list("bc");
  for (const address of "bc") notePromise(voters.listed, { address, boot: "new" });
  list("de");
  at(999);
  noteLeave(voters, { address: "b", boot: "former" }, true);
  noteLeave(voters, { address: "c", boot: "new" }, true);
  assertEquals([retire(voters.listed, "b"), retire(voters.listed, "c"), retire(voters.listed, "d")], [
    false,
    true,
    false,
  ]);
  at(1000);
  assertEquals(retire(voters.listed, "b"), true);
});

Deno.test("a dropped voter counts in an outgoing configuration until it is retired", () => {
  const { voters, list } = listedMember();
  const isQuorum = (who: string) => voters.set.hasQuorum((address) => who.includes(address));
  assert(!isQuorum("abc"), "nothing is a quorum until the size is known");
  list("bc");
  const first = voters.set;
  list("de");
  assertEquals(["ad", "abc", "abd", "ade"].map(isQuorum), [false, false, true, true]);
  assertEquals([voters.set.isOutgoing("b"), first.isOutgoing("b"), first.isVoter("d")], [true, false, false]);
  const times = { a: 9, b: 1, d: 5 };
  assertEquals(voters.set.quorumTime((address) => times[address] && { now: times[address] }), { now: 1 });
  for (const address of "bc") retire(voters.listed, address);
  assertEquals([isQuorum("ad"), voters.set.outgoing, voters.set.version > first.version], [true, [], true]);
});

Deno.test("a smaller size applies to the outgoing configuration only after a while", () => {
  const { voters, list, at } = listedMember();
  list("bc", 5);
  list("bc");
  for (const [now, isQuorum, prefix] of [[999, false, "3 of 5"], [1000, true, "2 of 3"]]) {
    at(now);
    assertEquals([voters.set.hasQuorum((address) => address !== "c"), voters.set.fingerprint.split(",")[0]], [
      isQuorum,
      prefix,
    ]);
  }
});

Deno.test("a quorum is a majority, or more if configured, or one in plain democracy", () => {
  const table: [quorum: "majority" | "none" | number, clusterSize: number, expected: number][] = [
    ["majority", 1, 1],
    ["majority", 2, 2],
    ["majority", 3, 2],
    ["majority", 4, 3],
    ["majority", 5, 3],
    ["majority", 1025, 513],
    ["majority", Infinity, Infinity],
    ["none", 1, 1],
    ["none", 5, 1],
    ["none", Infinity, 1],
    [1, 5, 3],
    [3, 5, 3],
    [4, 5, 4],
    [5, 5, 5],
    [3, 7, 4],
  ];
  for (const [quorum, clusterSize, expected] of table) {
    assertEquals(quorumOf(quorum, clusterSize), expected, `${quorum} of ${clusterSize}`);
  }
});

Deno.test("two quorums always share a voter, unless it is plain democracy", async () => {
  await fc.assert(fc.property(fc.integer({ min: 1, max: 2000 }), fc.integer({ min: 1, max: 2000 }), (size, wish) => {
    assert(2 * quorumOf("majority", size) > size);
    assert(2 * quorumOf(wish, size) > size);
  }));
});

Deno.test("the lease counts from the quorum-th newest granted claim", () => {
  const at = (now: number): { now: number; wall: number } => ({ now, wall: 1_000_000 + now });
  const table: [granted: number[], quorum: number, from: number | undefined][] = [
    [[], 1, undefined],
    [[5], 1, 5],
    [[5], 2, undefined],
    [[5, 9], 2, 5],
    [[9, 5], 1, 9],
    [[9, 5, 7], 2, 7],
    [[5, 7, 9], 3, 5],
    [[5, 5, 5], 2, 5],
    [[100, 9], 2, 9],
    [[-3, 2], 2, -3],
    [[5, 7, 9], Infinity, undefined],
  ];
  for (const [granted, quorum, from] of table) {
    const expected = from === undefined ? undefined : at(from);
    assertEquals(leaseFrom(granted.map(at), quorum), expected, `${granted} with ${quorum}`);
  }
});

Deno.test("at least a quorum granted at or after the time that a lease counts from", async () => {
  const times = fc.array(fc.integer({ min: 0, max: 20 }), { maxLength: 9 });
  await fc.assert(fc.property(times, fc.integer({ min: 1, max: 9 }), (granted, quorum) => {
    const from = leaseFrom(granted.map((now) => ({ now, wall: now })), quorum);
    assertEquals(from !== undefined, granted.length >= quorum);
    if (from !== undefined) assert(granted.filter((now) => now >= from.now).length >= quorum);
  }));
});

Deno.test("a holder's lease is shorter than a voter's promise by the drift", () => {
  assertEquals(leaseLength(1000, 0.01), 990);
  assertEquals(leaseLength(500, 0), 500);
  assertEquals(leaseLength(60_000, 0.1), 54_000);
});
