/** Leases that named elections share. Another thread may read the view between any two effects of a step. */

import { assert, assertEquals } from "@std/assert";
import { Views } from "../../support/harness/views.ts";
import { namedCandidacies } from "../../src/core/election/state.ts";
import { LIMITS } from "../../src/base/limits.ts";
import { addressOf, bootOf, INTERVAL, type Puppet, puppetOf, Solo, TIMEOUT } from "./harness.ts";

/** A candidate in named elections. Its voters grant only when the test says so. */
class Candidate {
  readonly voters: Puppet[];
  readonly solo: Solo;

  constructor(voters: readonly number[], elections = ["a", "b"]) {
    this.voters = voters.map((n) => puppetOf(n, { eligible: false }));
    this.solo = new Solo(this.voters);
    this.solo.advance(0);
    const events = elections.map((election) => ({ kind: "enter", election, byWeight: true, rebalances: false }));
    this.solo.input({ kind: "batch", events });
    while (
      this.solo.state.lease.proposer.candidacies.size - Number(this.solo.state.lease.proposer.candidacies.has("")) <
        elections.length && this.solo.now < TIMEOUT
    ) this.solo.advance(1);
  }

  /** Answers the newest request. */
  answer(voter: Puppet, granted: readonly string[], refused: readonly string[] = []): void {
    const { sent, candidacies } = this.solo.state.lease.proposer;
    const votes = [...granted, ...refused].map((election) => ({
      election,
      term: candidacies.get(election)!.term,
      refusal: refused.includes(election) ? "held" as const : undefined,
      limit: 0,
    }));
    this.solo.ack(voter, 0, { sequence: Math.max(...sent.keys()), epoch: voter.epoch, votes });
  }

  /** Whether the view shows a lead that lasts `ms` longer, after each effect so far. */
  readings(election: string, ms = 0): boolean[] {
    const views = new Views();
    return this.solo.log.map((effect) => {
      views.take(effect);
      return views.termAt(election, this.solo.now + ms, this.solo.wall + ms) !== undefined;
    });
  }
}

Deno.test("a lead stays in the view while it moves to another lease, and its old slot is reused", () => {
  const candidate = new Candidate([2, 3]);
  candidate.answer(candidate.voters[0]!, ["a"]);
  candidate.answer(candidate.voters[1]!, ["a", "b"]);
  const readings = candidate.readings("a");
  assertEquals(new Set(readings.slice(readings.indexOf(true))), new Set([true]));
});

Deno.test("a lead that has lost a vote never shows the renewal that other leads get from that voter", () => {
  const candidate = new Candidate([2, 3]);
  const voter = candidate.voters[0]!;
  candidate.answer(voter, ["a", "b"]);
  candidate.solo.advance(2 * INTERVAL);
  voter.epoch += 1;
  candidate.answer(voter, ["b"], ["a"]);
  const outlastsFirstLease = (election: string) => candidate.readings(election, TIMEOUT - 2 * INTERVAL).includes(true);
  assertEquals(["a", "b"].filter(outlastsFirstLease), ["b"]);
});

Deno.test("the leave of a voter's earlier process does not keep the votes of its next one", () => {
  const candidate = new Candidate([2, 3, 4, 5]);
  const { solo } = candidate;
  const [restarted, ...loyal] = candidate.voters.slice(0, 3) as [Puppet, Puppet, Puppet];
  for (const voter of [restarted, ...loyal]) candidate.answer(voter, ["a", "b"]);
  solo.leave(restarted);
  Object.assign(restarted, { boot: bootOf(0x102), incarnation: 2 });
  solo.introduce(restarted);
  solo.advance(INTERVAL);
  candidate.answer(restarted, ["a", "b"]);
  solo.input({ kind: "peers", addresses: [3, 4, 5, 6].map(addressOf), clusterSize: 5 });
  assert(candidate.readings("a").at(-1), "the lead survives the restart and the new list");
  for (let ms = 0; ms < TIMEOUT; ms += INTERVAL) {
    solo.advance(INTERVAL);
    for (const voter of loyal) candidate.answer(voter, []);
  }
  assert(!candidate.readings("a").at(-1), "the lead ends with the promise of the restarted voter");
});

Deno.test("when all slots are taken, a candidacy uses the lease of a quorum among its voters", () => {
  // Each name has a 1 for the four of eight voters that grant it.
  const names = Array.from({ length: 256 }, (_, bits) => bits.toString(2).padStart(8, "0"))
    .filter((name) => name.replaceAll("0", "") === "1111");
  const candidate = new Candidate([2, 3, 4, 5, 6, 7, 8, 9], names);
  const { voters, solo: { state: { election, lease } } } = candidate;
  for (const [place, voter] of voters.entries()) candidate.answer(voter, names.filter((name) => name[place] === "1"));
  const waiting = namedCandidacies(election).filter(({ elected }) => !elected).map(({ election }) => election);
  assertEquals(waiting.length, names.length - (LIMITS.leases - 1), "the candidacies without a lease");
  for (const voter of voters) candidate.answer(voter, waiting);
  assertEquals(
    [election.named.candidates, namedCandidacies(election).length, lease.proposer.leases.length],
    [0, names.length, LIMITS.leases],
    "waiting candidacies, all candidacies, leases",
  );
});
