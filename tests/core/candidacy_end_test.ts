/** Tests how a candidacy ends, in the default election and in a named one. */

import { assert, assertEquals } from "@std/assert";
import { INTERVAL, LEASE, messages, ofKind, type Puppet, puppetOf, Solo, TIMEOUT, viewsIn } from "./harness.ts";
import { release } from "../../src/core/lease/acceptor.ts";
import { DEFAULT_ELECTION, type Request } from "../../src/core/message/message.ts";

/** A candidate that needs one more vote. Its voters answer pings, and grant only when the test says so. */
class Candidate {
  readonly voters = [2, 3].map((n) => puppetOf(n, { eligible: false })) as [Puppet, Puppet];
  readonly solo = new Solo(this.voters, { weight: 5 });

  constructor(readonly election: string) {
    this.solo.advance(0);
    if (election !== DEFAULT_ELECTION) this.solo.input({ kind: "enter", election, byWeight: true, rebalances: false });
    while (this.request === undefined && this.solo.now < TIMEOUT) this.solo.advance(1);
    assert(this.request !== undefined, "the member stands");
  }

  /** The newest request with a claim in this election. */
  get request(): Request | undefined {
    return ofKind(this.solo.log, "send").map(({ message }) => "request" in message ? message.request : undefined)
      .findLast((request) => request?.claims.some(({ election }) => election === this.election));
  }

  /** The first voter grants a request, by default the newest. Returns whether that elects the candidate. */
  grant({ sequence, claims }: Request = this.request!): boolean {
    const votes = claims.map(({ election, term }) => ({ election, term, refusal: undefined, limit: 0 }));
    return ofKind(this.solo.ack(this.voters[0], 0, { sequence, epoch: 1, votes }), "elected").length > 0;
  }

  /** The terms of this election that were released to a voter. */
  releasedTo({ address }: Puppet): number[] {
    return messages(this.solo.log, "release").flatMap((sent) => sent.address === address ? sent.message.terms : [])
      .filter(({ election }) => election === this.election).map(({ term }) => term);
  }
}

for (const [title, election] of [["default election", DEFAULT_ELECTION], ["named election", "jobs"]] as const) {
  Deno.test(`${title}: a candidacy as old as a lease cannot win, even with a fresh vote`, () => {
    const winsAt = (age: number): boolean => {
      const candidate = new Candidate(election);
      candidate.solo.advance(INTERVAL);
      candidate.solo.pause(age - INTERVAL);
      // The vote's support is newer than the candidacy, so it would still yield a lease.
      return candidate.grant({ ...candidate.request!, sequence: candidate.solo.state.lease.proposer.sequence });
    };
    assertEquals([winsAt(LEASE - 2), winsAt(LEASE)], [true, false]);
  });

  Deno.test(`${title}: a candidate without votes gives up, and releases its term`, () => {
    const candidate = new Candidate(election);
    const { term } = candidate.request!.claims[0]!;
    candidate.solo.advance(TIMEOUT + INTERVAL);
    assert(candidate.releasedTo(candidate.voters[0]).includes(term));
  });

  for (const event of [{ kind: "stall", stalled: true }, { kind: "close", graceful: true }] as const) {
    Deno.test(`${title}: a ${event.kind} ends the candidacy, and no other begins`, () => {
      const candidate = new Candidate(election);
      const { term } = candidate.request!.claims[0]!;
      candidate.solo.input(event);
      assert(candidate.releasedTo(candidate.voters[1]).includes(term), "a voter that never granted gets the release");
      assertEquals(candidate.grant(), false, "a late vote elects nobody");
      candidate.solo.advance(INTERVAL);
      assertEquals(candidate.request!.claims[0]!.term, term, "the last term that was claimed");
    });
  }

  Deno.test(`${title}: the next candidacy has a higher term, though the wall clock stands still`, () => {
    const candidate = new Candidate(election);
    const { solo } = candidate;
    const { term } = candidate.request!.claims[0]!;
    solo.input({ kind: "stall", stalled: true });
    solo.input({ kind: "stall", stalled: false });
    for (let ms = 0; ms < INTERVAL; ms++) {
      solo.skew -= 1;
      solo.advance(1);
    }
    assert(candidate.request!.claims[0]!.term > term, "a released term is not claimed again");
  });
}

Deno.test("a candidacy ends once it has lost its own vote", () => {
  const candidate = new Candidate(DEFAULT_ELECTION);
  release(candidate.solo.state.lease, candidate.solo.config.boot, DEFAULT_ELECTION, Infinity);
  assertEquals(candidate.grant(), false);
});

Deno.test("a voter that was away when the term ended gets the release on its return", () => {
  const candidate = new Candidate(DEFAULT_ELECTION);
  const { solo, voters: [present, away] } = candidate;
  const { term } = candidate.request!.claims[0]!;
  [present.grants, away.answers] = [true, false];
  for (let n = 0; n < 20 && solo.ids.includes(away.id); n++) solo.advance(TIMEOUT);
  assertEquals([solo.leads, solo.ids], [true, [present.id]]);
  solo.input({ kind: "resign" });
  Object.assign(away, { answers: true, incarnation: 2 });
  solo.introduce(away);
  solo.advance(2 * INTERVAL);
  assert(candidate.releasedTo(away).includes(term), "the voter may still hold a vote for that term");
});

Deno.test("a lease counts from the newest request that was answered, in whatever order the answers come", () => {
  const candidate = new Candidate(DEFAULT_ELECTION);
  const { solo } = candidate;
  const deadline = () => viewsIn(solo.log).at(-1)!.deadline;
  const early = candidate.request;
  solo.advance(INTERVAL);
  candidate.grant(early);
  assertEquals(deadline(), LEASE);
  candidate.grant();
  const renewed = deadline();
  assert(renewed > LEASE, "the answer to a later request renews the lease");
  candidate.grant(early);
  assertEquals(deadline(), renewed);
});
