/** Tests the guards that depend on who is listed, and on the terms of one election. */

import { assert, assertEquals } from "@std/assert";
import { hashOf } from "../../src/core/util/hash.ts";
import { addressOf, claimOf, INTERVAL, messages, ofKind, puppetOf, Solo, statusOf, TIMEOUT } from "./harness.ts";

Deno.test("a voter refuses a new claim of a former voter that is no longer listed", () => {
  const [removed, other] = [puppetOf(2), puppetOf(3)];
  const solo = new Solo([removed, other], { eligible: false });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  solo.input({ kind: "peers", addresses: [addressOf(1), other.address], clusterSize: 2 });
  assertEquals([solo.claim(removed, claimOf(10)), solo.claim(other, claimOf(11))], ["not-a-voter", "granted"]);
});

Deno.test("idle voters do not end the quarantine while discovery lacks another voter", () => {
  const idle = puppetOf(2);
  const solo = new Solo([idle], { eligible: false, clusterSize: 3, quarantine: "until-idle" });
  solo.introduce(idle);
  assertEquals(solo.claim(idle, claimOf(10)), "quarantined");
});

Deno.test("each candidacy in a named election has a new term, also ahead of the clock", () => {
  const solo = new Solo([2, 3].map((n) => puppetOf(n, { eligible: false })));
  const ahead = solo.wall + 60_000;
  solo.input({ kind: "advance-term", election: "jobs", term: ahead });
  solo.input({ kind: "enter", election: "jobs", byWeight: true, rebalances: false });
  const termAfter = (ms: number): number => {
    const sent = ofKind(solo.advance(ms), "send");
    const claims = sent.flatMap(({ message }) => "request" in message ? message.request?.claims ?? [] : []);
    return claims.findLast(({ election }) => election === "jobs")!.term;
  };
  const first = termAfter(2 * INTERVAL);
  solo.input({ kind: "stall", stalled: true });
  solo.input({ kind: "stall", stalled: false });
  assert(ahead < first && first < termAfter(2 * INTERVAL));
});

Deno.test("a delisted leader's own vote does not count toward the quorum of the new list", () => {
  const leadsWith = (granting: readonly number[]): boolean => {
    const solo = new Solo([2, 3].map((n) => puppetOf(n, { eligible: false, grants: granting.includes(n) })));
    solo.input({ kind: "peers", addresses: [1, 2, 3].map(addressOf), clusterSize: 3 });
    solo.advance(TIMEOUT);
    assert(solo.leads);
    solo.input({ kind: "peers", addresses: [2, 3].map(addressOf), clusterSize: 2 });
    solo.advance(TIMEOUT);
    return solo.leads;
  };
  assertEquals([leadsWith([2, 3]), leadsWith([2])], [true, false]);
});

for (const kind of ["ping", "ack"]) {
  Deno.test(`a late ${kind} with a voter's old list does not list a removed member again`, () => {
    const voter = puppetOf(2);
    const solo = new Solo([voter]);
    solo.introduce(voter);
    const listOf = (...members) => ({
      ...(kind === "ping" ? { kind, nonce: 1, hears: true } : { kind, nonce: 0, cookie: "" }),
      status: statusOf(voter),
      voters: { listsReceiver: true, isMany: false, hashes: members.map((n) => hashOf(addressOf(n))) },
    });
    const [first, late, removal, readmission] = [listOf(1, 2), listOf(1, 2), listOf(2), listOf(1, 2)];
    const changes = [first, removal, late, readmission].map((message) =>
      ofKind([...solo.packet(voter, message), ...solo.advance(INTERVAL)], "listing").map(({ isDelisted }) => isDelisted)
    );
    assertEquals(changes, [[], [true], [], [false]]);
  });
}

Deno.test("a removed voter gets the new list for as long as it votes, so no loss can hide it", () => {
  const [removed, other] = [puppetOf(2), puppetOf(3)];
  const solo = new Solo([removed, other], { eligible: false });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  solo.input({ kind: "peers", addresses: [other.address], clusterSize: 2 });
  const receiversLater = () => {
    solo.advance(3 * TIMEOUT);
    const told = messages(solo.advance(TIMEOUT), "ping").filter(({ message }) => message.voters !== undefined);
    return [...new Set(told.map(({ address }) => address))];
  };
  assertEquals(receiversLater(), [removed.address]);
  removed.voting = false;
  assertEquals(receiversLater(), []);
});
