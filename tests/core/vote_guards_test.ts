/** The voter's guards against rare orders of events, which the simulator seldom reaches. */

import { assertEquals } from "@std/assert";
import {
  bootOf,
  claimOf,
  messages,
  ofKind,
  type Puppet,
  puppetOf,
  requestOf,
  Solo,
  TIMEOUT,
  voteIn,
} from "./harness.ts";
import { voterOf } from "./voters.ts";
import { LIMITS } from "../../src/base/limits.ts";
import { raisePromise, voteForSelf } from "../../src/core/lease/acceptor.ts";
import { support } from "../../src/core/lease/support.ts";

/** A member that only votes, and two candidates. */
function voter(): { solo: Solo; first: Puppet; second: Puppet } {
  const [first, second] = [puppetOf(2), puppetOf(3)];
  return { solo: voterOf(first, second), first, second };
}

/** Claims a term in a named election. Returns "granted" or the refusal. */
function claimNamed(solo: Solo, puppet: Puppet, election: string, term: number, inOffice = false): string | undefined {
  const request = requestOf(puppet, claimOf(term));
  const claims = request.claims.map((claim) => ({ ...claim, election, inOffice }));
  const [answer] = messages(solo.packet(puppet, { kind: "claims", request: { ...request, claims } }), "votes");
  const vote = answer?.message.answer.votes[0];
  return vote && (vote.refusal ?? "granted");
}

Deno.test("a deferred claim no longer counts as in office", () => {
  const { solo, first, second } = voter();
  assertEquals(solo.claim(second, claimOf(20)), "granted");
  first.leading = { term: 10, remaining: 1 };
  assertEquals(solo.claim(first, claimOf(10)), "held");
  assertEquals(voteIn(solo.release(second, 20), claimOf(10)), "stale-term");
});

Deno.test("an older term does not replace a newer vote for the same process", () => {
  const { solo, first, second } = voter();
  assertEquals(solo.claim(first, claimOf(20)), "granted");
  first.leading = { term: 10, remaining: 1 };
  assertEquals(solo.claim(first, claimOf(10)), "stale-term");
  solo.release(first, 10);
  assertEquals(solo.claim(second, claimOf(30)), "held", "the vote for term 20 stays in force");
});

Deno.test("a member does not vote for itself while another holds its vote", () => {
  const { solo, first } = voter();
  const { lease } = solo.state;
  assertEquals(solo.claim(first, claimOf(10)), "granted");
  const request = requestOf(puppetOf(1), claimOf(20));
  assertEquals(voteForSelf(lease, support(lease, solo.config.boot, request)!, request.claims[0]!), false);
});

Deno.test("a leader refuses an heir to the term that it still holds", () => {
  const heir = puppetOf(2, { grants: true });
  const solo = new Solo([heir], { weight: 5 });
  solo.advance(0);
  const { token } = ofKind(solo.log, "elected")[0]!;
  assertEquals(solo.claim(heir, claimOf(token + 1, 1, { term: token, boot: solo.config.boot })), "held");
});

Deno.test("a process that leaves loses its votes, and gets no support again", () => {
  const { solo, first, second } = voter();
  assertEquals(claimNamed(solo, first, "jobs", 10), "granted");
  solo.leave(first);
  assertEquals(claimNamed(solo, second, "jobs", 11), "granted");
  // Membership drops such a request too, but only while it remembers the departure.
  assertEquals(support(solo.state.lease, first.boot, requestOf(first, claimOf(12))), undefined);
});

Deno.test("a process that leaves ends no vote of another process at its address", () => {
  const { solo, first, second } = voter();
  assertEquals(solo.claim(first, claimOf(10)), "granted");
  const next = puppetOf(2, { boot: bootOf(0x200), incarnation: 2 });
  solo.introduce(next);
  solo.leave(next);
  assertEquals(solo.claim(second, claimOf(11)), "held");
});

Deno.test("a full voter forgets only free elections, and keeps their highest term as a floor", () => {
  const { solo, first, second } = voter();
  assertEquals(claimNamed(solo, first, "held", 10), "granted");
  for (let n = 0; n < LIMITS.elections; n++) raisePromise(solo.state.lease, `free-${n}`, 50);
  assertEquals(claimNamed(solo, second, "held", 60), "held");
  assertEquals(claimNamed(solo, second, "free-0", 50), "forgotten");
  assertEquals(claimNamed(solo, second, "free-0", 51), "granted");
  assertEquals(claimNamed(solo, second, "free-1", 40, true), "granted", "a leader regains its vote below the floor");
});

Deno.test("a process that holds the most votes allowed gets no more, and others still do", () => {
  const { solo, first, second } = voter();
  assertEquals(claimNamed(solo, first, "one", 10), "granted");
  solo.state.lease.acceptor.supports.get(first.boot)!.elections += LIMITS.elections - 2;
  assertEquals(claimNamed(solo, first, "last", 10), "granted");
  assertEquals(claimNamed(solo, first, "more", 10), "too-many");
  assertEquals(claimNamed(solo, first, "last", 11), "granted", "a new term takes no more room");
  assertEquals(claimNamed(solo, second, "more", 10), "granted");
});

Deno.test("a full voter keeps support that is in force, and the sequence of a live process", () => {
  const { solo, first } = voter();
  const { lease } = solo.state;
  solo.claim(first, claimOf(10));
  solo.advance(TIMEOUT);
  const request = requestOf(first, claimOf(11));
  for (let n = 0; n <= LIMITS.supports; n++) support(lease, bootOf(0x1000 + n), request);
  assertEquals([first.boot, bootOf(0x1000)].map((boot) => lease.acceptor.supports.has(boot)), [true, true]);
});

Deno.test("idle voters do not end the quarantine if non-voters may stand", () => {
  const [other, candidate] = [puppetOf(2), puppetOf(3)];
  const solo = new Solo([other], { eligible: false });
  const voters = [solo.config.address, other.address];
  solo.input({ kind: "peers", addresses: [other.address, candidate.address], voters, clusterSize: 2 });
  solo.introduce(other);
  assertEquals(solo.claim(other, claimOf(10)), "quarantined");
});

Deno.test("a quarantine longer than the timeout lasts its full length", () => {
  const other = puppetOf(2);
  const solo = new Solo([other], { eligible: false, quarantine: 3 * TIMEOUT });
  solo.introduce(other);
  solo.advance(3 * TIMEOUT - 1);
  assertEquals(solo.claim(other, claimOf(10)), "quarantined");
});
