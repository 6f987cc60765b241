import { assertEquals, assertStrictEquals } from "@std/assert";
import type { MemberInfo } from "../../src/core/effect.ts";
import { Roster } from "../../src/host/roster.ts";

function peer(id: string, boot = id): MemberInfo {
  return { id, boot, source: "127.0.0.1:2", weight: 0.5, eligible: true, voter: true };
}

function roster(): Roster {
  return new Roster({ id: "self", source: "127.0.0.1:1", weight: 1, eligible: true, voter: true });
}

Deno.test("the nodes are self and the peers, in order, whatever the order they came in", () => {
  const one = roster();
  const two = roster();
  for (const id of ["z", "a", "m"]) one.set(peer(id));
  for (const id of ["m", "z", "a"]) two.set(peer(id));
  assertEquals(Object.keys(one.nodes(false)), ["a", "m", "self", "z"]);
  assertEquals(Object.keys(two.nodes(false)), ["a", "m", "self", "z"]);
  one.delete(peer("m"));
  assertEquals(Object.keys(one.nodes(false)), ["a", "self", "z"]);
});

Deno.test("the roster takes its own leadership from the caller, and a peer's from the last event", () => {
  const all = roster();
  all.set(peer("a"));
  assertEquals(all.nodes(true).self?.state, "leader");
  assertEquals(all.nodes(false).self?.leader, false);
  all.setLeader(undefined, { id: "a", source: "127.0.0.1:2", token: 7 });
  const { a, self } = all.nodes(false);
  assertEquals([a?.state, a?.leader, a?.self], ["leader", true, false]);
  assertEquals([self?.state, self?.leader, self?.self], ["citizen", false, true]);
});

Deno.test("prototype property names are ordinary ids", () => {
  const all = roster();
  for (const id of ["__proto__", "constructor", "toString", "7"]) all.set(peer(id));
  const nodes = all.nodes(false);
  assertStrictEquals(Object.getPrototypeOf(nodes), null);
  assertEquals(nodes["__proto__"]?.id, "__proto__");
  assertEquals(Object.keys(nodes), ["7", "__proto__", "constructor", "self", "toString"]);
});

Deno.test("clearing a roster keeps only self, and returns the removed peers", () => {
  const all = roster();
  all.set(peer("a"));
  all.setLeader(undefined, { id: "a", source: "127.0.0.1:2", token: 7 });
  assertEquals(all.clear(), [peer("a")]);
  assertEquals(Object.keys(all.nodes(false)), ["self"]);
  assertStrictEquals(all.leaderOf(undefined), null);
});

Deno.test("a leader gets new metadata in all its elections, but not from another address with its id", () => {
  const [all, elections] = [roster(), [undefined, "invoices"]];
  const leader = { id: "a", source: "127.0.0.1:2", token: 7, metadata: { url: "old" } };
  for (const election of elections) all.setLeader(election, leader);
  const member = { ...peer("a"), metadata: { url: "new" } };
  all.refreshLeaders({ ...member, source: "127.0.0.1:9" });
  for (const election of elections) assertEquals(all.leaderOf(election), leader);
  all.refreshLeaders(member);
  for (const election of elections) assertEquals(all.leaderOf(election), { ...leader, metadata: member.metadata });
});
