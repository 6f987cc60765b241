/** Tests an unlisted process that joins from its own address and tries to change the leader. */

import { candidacyIn } from "../../src/core/election/state.ts";
import { assert, assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { DerivationLimit } from "../../src/worker/derivation_limit.ts";
import { bootOf, claimOf, EPOCH, messages, ofKind, puppetOf, Solo, statusOf, TIMEOUT, voteFor } from "./harness.ts";
import { alive } from "./rumors.ts";

Deno.test("a stranger's release raises no term", () => {
  const [candidate, stranger] = [puppetOf(2), puppetOf(50)];
  const solo = new Solo([candidate], { eligible: false });
  for (const puppet of [candidate, stranger]) solo.introduce(puppet);
  solo.release(stranger, EPOCH + LIMITS.clockLead);
  assertEquals(solo.claim(candidate, claimOf(EPOCH)), "granted", "m1 should still vote for an ordinary term");
});

Deno.test("a stranger's refusal ends no candidacy", () => {
  const [voter, stranger] = [puppetOf(2, { answers: false }), puppetOf(50)];
  const solo = new Solo([voter], { weight: 9 });
  for (const puppet of [stranger, voter]) solo.introduce(puppet);
  const { election } = solo.state;
  for (let ms = 0; ms < TIMEOUT && candidacyIn(election) === undefined; ms++) solo.advance(1);
  const term = candidacyIn(election)?.term;
  assert(term !== undefined, "m1 should stand");
  solo.packet(stranger, { kind: "votes", answer: voteFor({ term, sequence: 1 }, "stale-term") });
  assertEquals(candidacyIn(election)?.term, term, "m1 should still stand");
});

for (const leaves of [false, true]) {
  Deno.test(`a stranger that takes a voter's boot${leaves ? " and leaves" : ""} does not lock the voter out`, () => {
    const voter = puppetOf(2);
    const thief = puppetOf(50, { boot: voter.boot });
    const solo = new Solo([voter], { eligible: false });
    solo.introduce(thief);
    if (leaves) solo.leave(thief);
    solo.introduce(voter);
    assertEquals(solo.ids, ["m2"], "the boot should belong to the configured address");
    assertEquals(solo.claim(voter, claimOf(EPOCH)), "granted", "m1 should vote for m2");
  });
}

Deno.test("a rumor of a new process does not replace a member that answers", () => {
  const [member, teller] = [puppetOf(2), puppetOf(3)];
  const solo = new Solo([member, teller]);
  for (const puppet of [member, teller]) solo.introduce(puppet);
  solo.tell(teller, alive({ ...member, id: "other", boot: bootOf(99), incarnation: 9 }));
  solo.advance(TIMEOUT);
  assertEquals(ofKind(solo.log, "removed"), [], "m1 should remove nobody");
});

Deno.test("a flood in one voter's name locks out no other voter", () => {
  const [forged, restarted] = [puppetOf(2), puppetOf(3)];
  const solo = new Solo([forged, restarted]);
  const derivations = new DerivationLimit(solo.state, 0);
  for (let count = 0; count <= LIMITS.greetings.atOnce; count++) {
    solo.ping(forged, undefined, { to: "" });
    derivations.admits(forged.address, 0);
  }
  const served = [forged, restarted].map((puppet) => [
    derivations.admits(puppet.address, 0),
    messages(solo.ping(puppet, undefined, { to: "" }), "ack").length > 0,
  ]);
  assertEquals(served, [[false, false], [true, true]], "m3 alone should get a key derived, and a greeting");
});

Deno.test("a stranger cannot flood the application with updates, and its last change still arrives", () => {
  const [member, stranger] = [puppetOf(2), puppetOf(50)];
  const solo = new Solo([member], { eligible: false });
  for (const puppet of [member, stranger]) solo.introduce(puppet);
  const announce = (): unknown[] => {
    const effects = solo.packet(stranger, {
      kind: "ack",
      nonce: 0,
      cookie: "",
      answer: undefined,
      gossip: undefined,
      voters: undefined,
      status: { ...statusOf(stranger), hasMetadata: true },
      metadata: JSON.stringify({ version: stranger.incarnation }),
    });
    return ofKind(effects, "updated").map(({ member }) => member.metadata?.version);
  };
  for (let count = 0; count < LIMITS.entries.atOnce + 5; count++) {
    stranger.incarnation++;
    announce();
  }
  for (const puppet of [stranger, member]) {
    puppet.weight++;
    solo.ping(puppet);
  }
  const beyond = ofKind(solo.log, "updated").slice(LIMITS.entries.atOnce).map(({ member }) => member.id);
  assertEquals(beyond, ["m2"], "beyond the limit, m1 should report configured members only");
  solo.pause(1000 / LIMITS.entries.perSecond);
  assertEquals(announce(), [stranger.incarnation], "m1 should take the stranger's latest metadata");
});
