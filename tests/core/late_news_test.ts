/** A short delay must not cost a whole timeout. */

import { assert, assertEquals } from "@std/assert";
import { claimOf, EPOCH, INTERVAL, ofKind, puppetOf, Solo } from "./harness.ts";
import { dead } from "./rumors.ts";

const timeout = 1000 * INTERVAL;

Deno.test("a leave frees the vote even if the rumor of it has already removed its sender", () => {
  const [leader, heir] = [puppetOf(2), puppetOf(3)];
  const solo = new Solo([leader, heir], { eligible: false, timeout });
  for (const puppet of [leader, heir]) solo.introduce(puppet);
  assertEquals(solo.claim(leader, claimOf(EPOCH)), "granted");
  leader.answers = false;
  solo.tell(heir, dead(leader, true));
  solo.advance(5 * INTERVAL);
  assertEquals(solo.ids, ["m3"], "m1 should remove m2 on the rumor");
  solo.packet(leader, { kind: "leave", nonce: 0, idle: false }, { to: heir.boot });
  assertEquals(solo.claim(heir, claimOf(EPOCH + 1)), "held", "neither a rumor nor a forged leave frees the vote");
  solo.leave(leader);
  assertEquals(solo.claim(heir, claimOf(EPOCH + 2)), "granted", "m1 should vote for m3 after the leave");
  assertEquals(ofKind(solo.log, "removed").length, 1, "how often m1 reports the removal");
});

Deno.test("a candidate that went unanswered once stands again long before a long timeout ends", () => {
  const voter = puppetOf(2);
  const solo = new Solo([voter], { weight: 9, timeout });
  solo.introduce(voter);
  solo.advance(6 * INTERVAL);
  assert(solo.state.election.default.failures === 1, "the first candidacy of m1 should go unanswered");
  voter.grants = true;
  solo.advance(35 * INTERVAL);
  assertEquals(ofKind(solo.log, "elected").length, 1, "how often m1 is elected");
});
