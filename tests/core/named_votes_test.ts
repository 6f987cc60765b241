/** Votes in a named election that become free later. */

import { assertEquals } from "@std/assert";
import { bootOf, INTERVAL, messages, ofKind, puppetOf, Solo, TIMEOUT } from "./harness.ts";

const ENTER = { kind: "enter", election: "job", byWeight: false, rebalances: false } as const;

/** A member that is out of quarantine and leaves the default election alone. */
function beside(voters) {
  const solo = new Solo(voters);
  solo.input({ kind: "last-resort", isLastResort: true });
  for (const voter of voters) solo.introduce(voter);
  solo.advance(1.5 * INTERVAL);
  return solo;
}

/** Answers the claims to a voter among these effects. */
function answer(solo, voter, effects, refusal?) {
  for (const { address, message: { request: { sequence, claims } } } of messages(effects, "claims")) {
    const votes = claims.map(({ election, term }) => ({ election, term, refusal, limit: 0 }));
    if (address === voter.address) {
      solo.packet(voter, { kind: "votes", answer: { sequence, epoch: voter.epoch, votes } });
    }
  }
}

const tokensOf = (solo, kind) =>
  ofKind(solo.log, kind).filter(({ election }) => election === "job").map(({ token }) => token);

Deno.test("a candidate does not vote for itself below a term that it has since granted", () => {
  const [rival, former] = [puppetOf(2), puppetOf(3)];
  const solo = beside([rival, former]);
  const claim = (term) => {
    const claims = [{ election: "job", term, succeeds: undefined, inOffice: false }];
    const request = { sequence: ++rival.sequence, part: 1, lease: TIMEOUT, urgent: true, claims };
    return messages(solo.packet(rival, { kind: "claims", request }), "votes")[0].message.answer.votes[0].refusal;
  };
  const release = (from, term, successor?) => {
    const terms = [{ election: "job", term, successor, unanswered: false, chosen: true }];
    return solo.packet(from, { kind: "release", nonce: 5000 + ++from.sequence, sequence: from.sequence, terms });
  };
  assertEquals(claim(solo.wall), undefined);
  solo.input(ENTER);
  solo.advance(5);
  const stood = release(former, solo.wall - 100, solo.config.boot);
  assertEquals(messages(stood, "claims").length, 2, "a chosen successor stands without its own vote");
  answer(solo, former, stood);
  solo.advance(5);
  const higher = solo.wall;
  assertEquals(claim(higher), undefined, "the rival has a quorum for a higher term");
  release(rival, higher);
  solo.advance(INTERVAL);
  assertEquals(tokensOf(solo, "elected").filter((token) => token <= higher), []);
});

Deno.test("a restarted voter that refuses at first is asked again", () => {
  const [mortal, restarted] = [puppetOf(2, { grants: true }), puppetOf(3, { grants: true })];
  const solo = beside([mortal, restarted]);
  let seen = solo.log.length;
  const run = (ms, refusal?) => {
    for (const end = solo.now + ms; solo.now < end; solo.advance(5)) {
      for (; seen < solo.log.length; seen++) {
        if (mortal.answers) answer(solo, mortal, [solo.log[seen]]);
        answer(solo, restarted, [solo.log[seen]], refusal);
      }
    }
  };
  solo.input(ENTER);
  run(3 * INTERVAL, "held");
  Object.assign(restarted, { boot: bootOf(0x103), incarnation: 2, beat: 0, epoch: 2 });
  solo.introduce(restarted);
  run(INTERVAL / 2, "held");
  run(2 * TIMEOUT);
  mortal.answers = false;
  run(3 * TIMEOUT);
  assertEquals([tokensOf(solo, "elected").length, tokensOf(solo, "resigned")], [1, []]);
});
