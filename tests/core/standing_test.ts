import { assert, assertEquals, assertGreater } from "@std/assert";
import { bootOf, claimOf, INTERVAL, messages, type Puppet, puppetOf, Solo, TIMEOUT } from "./harness.ts";
import { candidacyIn } from "../../src/core/election/state.ts";

/** How many claims this member has sent. */
function claims(solo: Solo): number {
  return messages(solo.log, "ping").filter(({ message }) => message.request !== undefined).length;
}

function followers(...overrides: Partial<Puppet>[]): Puppet[] {
  return overrides.map((override, index) => puppetOf(index + 2, override));
}

Deno.test("a member does not stand while no quorum of voters votes", () => {
  const solo = new Solo(followers({ voting: false }, { voting: false }), { weight: 9 });
  solo.advance(10 * TIMEOUT);
  assertEquals(claims(solo), 0, "both are quarantined");
  solo.puppets[0]!.voting = true;
  solo.advance(INTERVAL);
  assertGreater(claims(solo), 0, "one of them votes, which makes two of three");
});

Deno.test("a member that is heard by nobody does not stand, though it hears all", () => {
  const solo = new Solo(followers({ answers: false }, { answers: false }), { weight: 9 });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  const pass = (intervals: number): void => {
    for (let beat = 0; beat < intervals; beat++) {
      solo.advance(INTERVAL);
      for (const puppet of solo.puppets) solo.ping(puppet, undefined, {}, false);
    }
  };
  // The member may rely on the initial handshake until this time has passed.
  pass(2 * TIMEOUT / INTERVAL);
  const from = claims(solo);
  pass(20);
  assertEquals(claims(solo), from, "the others say that they do not hear it");
  for (const puppet of solo.puppets) solo.ping(puppet);
  solo.advance(INTERVAL);
  assertGreater(claims(solo), from, "the member should stand once the voters hear it again");
});

Deno.test("a new process at an address is not assumed to hear this member or to vote", () => {
  const solo = new Solo(followers({}, { eligible: false, voting: false }), { weight: 9, quarantine: TIMEOUT });
  solo.advance(TIMEOUT - 1);
  const [peer] = solo.puppets;
  peer!.answers = false;
  peer!.boot = bootOf(99);
  peer!.beat = 0;
  peer!.voting = false;
  solo.introduce(peer!);
  solo.advance(INTERVAL);
  assertEquals(claims(solo), 0, "reports from the previous process should not count for the new one");
});

Deno.test("the lead is handed to a voter that votes, rather than to a heavier one that is quarantined", () => {
  const peers = followers({ weight: 8, voting: false, grants: false }, { weight: 1, grants: true });
  const solo = new Solo(peers, { weight: 9 });
  solo.advance(TIMEOUT);
  assert(solo.leads, "the member should lead with one other vote");
  const successors = messages(solo.input({ kind: "resign" }), "release").map(({ message }) =>
    message.terms[0]?.successor
  );
  assertEquals(new Set(successors), new Set([peers[1]!.boot]));
});

Deno.test("a successor claims at once, even if it has not heard a quorum recently", () => {
  const peers = followers({ leading: { term: 10, remaining: 400 } }, {});
  const solo = new Solo(peers, { weight: 5 });
  solo.advance(3 * INTERVAL);
  for (const peer of peers) peer.answers = false;
  solo.advance(2.5 * INTERVAL);
  const from = claims(solo);
  peers[0]!.leading = undefined;
  solo.release(peers[0]!, 10, solo.config.boot);
  assertGreater(claims(solo), from);
});

Deno.test("a member yields to a heavier candidate only if it will vote for it", () => {
  const [heavy, other] = followers({ weight: 9 }, {}) as [Puppet, Puppet];
  const solo = new Solo([heavy, other], { weight: 5 });
  solo.advance(2 * INTERVAL);
  const candidacy = candidacyIn(solo.state.election);
  assert(candidacy !== undefined, "the member should stand, because the heavier one does not");
  assertEquals(solo.claim(heavy, claimOf(candidacy.term - 1)), "held", "the term is too old");
  assertEquals(candidacyIn(solo.state.election)?.term, candidacy.term, "yielding would end both candidacies");
  assertEquals(solo.claim(heavy, { ...claimOf(candidacy.term + 1), lease: 2 * TIMEOUT }), "longer-lease");
  assertEquals(
    candidacyIn(solo.state.election)?.term,
    candidacy.term,
    "the member should not yield to a claim whose lease is too long",
  );
  assertEquals(solo.claim(heavy, claimOf(candidacy.term + 1)), "granted");
  assertEquals(candidacyIn(solo.state.election), undefined);
});

Deno.test("a candidate whose votes were wasted lets others go first, and its wait doubles each time", () => {
  const [first, second] = followers({}, {}) as [Puppet, Puppet];
  const solo = new Solo([first, second], { eligible: false });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  assertEquals(solo.claim(first, claimOf(10)), "granted", "the candidate has wasted no vote yet");
  solo.release(first, 10, undefined, { unanswered: true });
  for (const [term, wait] of [[11, 1], [12, 2], [13, 4]] as const) {
    assertEquals(solo.claim(first, claimOf(term)), "held", `term ${term} waits`);
    solo.advance(wait * INTERVAL - 1);
    assertEquals(solo.claim(first, claimOf(term, 2)), "held", `term ${term} waits for ${wait} intervals`);
    solo.advance(1);
    assertEquals(solo.claim(first, claimOf(term, 3)), "granted", "nobody else has asked");
    solo.release(first, term, undefined, { unanswered: true });
  }
  assertEquals(solo.claim(first, claimOf(20)), "held");
  assertEquals(solo.claim(second, claimOf(21)), "granted", "another candidate should get the vote at once");
  solo.release(second, 21);
  solo.advance(11 * TIMEOUT);
  assertEquals(solo.claim(first, claimOf(30)), "granted", "wasted votes should be forgiven after ten timeouts");
});

Deno.test("a candidate whose votes were wasted waits while somebody else has the vote, too", () => {
  const [first, second] = followers({}, {}) as [Puppet, Puppet];
  const solo = new Solo([first, second], { eligible: false });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  assertEquals(solo.claim(first, claimOf(10)), "granted");
  solo.release(first, 10, undefined, { unanswered: true });
  assertEquals(solo.claim(second, claimOf(11)), "granted");
  assertEquals(solo.claim(first, claimOf(12)), "held", "another candidate holds the vote");
  solo.advance(INTERVAL);
  solo.release(second, 11);
  assertEquals(
    solo.claim(first, claimOf(12, 2)),
    "granted",
    "the candidate should get the vote after asking for an interval",
  );
});

Deno.test("the heavier of two deadlocked candidates gives up once it has wasted votes", () => {
  const [heavy, other] = followers({ weight: 9 }, {}) as [Puppet, Puppet];
  const solo = new Solo([heavy, other], { weight: 5 });
  solo.introduce(heavy);
  solo.release(heavy, 1, undefined, { unanswered: true });
  solo.advance(2 * INTERVAL);
  const candidacy = candidacyIn(solo.state.election);
  assert(candidacy !== undefined, "the member should stand, because the heavier one does not");
  assertEquals(
    solo.claim(heavy, claimOf(candidacy.term - 1)),
    "stale-term",
    "the heavier candidate should be refused",
  );
  assertEquals(candidacyIn(solo.state.election)?.term, candidacy.term, "the lighter candidate should continue");
});

Deno.test("a vote that runs out is wasted unless its candidate was in office; so is one that is not answered any more", () => {
  const [first, second] = followers({}, {}) as [Puppet, Puppet];
  const solo = new Solo([first, second], { eligible: false });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  assertEquals(solo.claim(first, claimOf(10)), "granted");
  solo.advance(TIMEOUT + 1);
  assertEquals(solo.claim(first, claimOf(11)), "held", "the vote elected nobody");
  second.leading = { term: 12, remaining: 400 };
  assertEquals(solo.claim(second, claimOf(12)), "granted");
  second.leading = undefined;
  solo.advance(TIMEOUT + 1);
  assertEquals(
    solo.claim(second, claimOf(13)),
    "granted",
    "a vote that elected its candidate should not count as wasted",
  );
});

Deno.test("a previous process's release does not apply to the current one", () => {
  const [peer, other] = followers({}, {}) as [Puppet, Puppet];
  const solo = new Solo([peer, other], { eligible: false });
  for (const puppet of solo.puppets) solo.introduce(puppet);
  const before = { ...peer };
  solo.leave(peer);
  Object.assign(peer, { boot: bootOf(77), beat: 0, incarnation: 2 });
  solo.introduce(peer);
  solo.release(before, 100);
  assertEquals(solo.claim(peer, claimOf(50)), "granted", "another process released term 100");
});
