import { assert, assertEquals } from "@std/assert";
import { addressOf, bootOf, INTERVAL, messages, puppetOf, Solo, TIMEOUT } from "./harness.ts";
import { dead } from "./rumors.ts";
import { queueRelease } from "../../src/core/election/releases.ts";
import { noteTerm } from "../../src/core/lease/mod.ts";
import { isSearchDue } from "../../src/core/election/standing.ts";
import type { MemberConfig } from "../../src/core/input.ts";
import { congestionOf, isSlow, reviewCongestion } from "../../src/core/membership/congestion.ts";
import { matchAck } from "../../src/core/membership/membership.ts";
import type { Peer } from "../../src/core/membership/peer.ts";
import { listAwaited, nextProbeDue, reviewProbes, sendProbe } from "../../src/core/membership/probing.ts";
import { ping } from "../../src/core/membership/sending.ts";
import { condemn, lookUpCondemned, prolongSuspicions, suspect } from "../../src/core/membership/suspicion.ts";
import { renewBudget } from "../../src/core/membership/turns.ts";
import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { quorumStatusOf } from "../../src/core/step.ts";

/** A member whose peers answer as late as a test says. With ten peers, its cluster is too large for a full mesh. */
class Member extends Solo {
  readonly membership = this.state.membership;

  constructor(peers = 10, config: Partial<MemberConfig> = {}) {
    super(Array.from({ length: peers }, (_, index) => puppetOf(index + 2)), { eligible: false, ...config });
    for (const puppet of this.puppets) this.introduce(puppet);
    // Let the first round trip of a test set the mean.
    Object.assign(this.membership.roundTrips, { mean: NaN, latestAt: -Infinity });
  }

  peer(n: number): Peer {
    return this.membership.peers.get(addressOf(n))!;
  }

  /** Moves the clock without a step. */
  skip(ms: number): void {
    this.pause(ms);
    this.state.context.now = this.now;
  }

  /** Measures a round trip of `ms` to peer `n`. */
  measure(n: number, ms: number): void {
    const { nonce } = ping(this.membership, this.peer(n));
    this.skip(ms);
    matchAck(this.membership, this.peer(n), nonce);
    reviewCongestion(this.membership);
  }
}

Deno.test("congestion: late acks shrink the budget and stretch probes, for one timeout", () => {
  const member = new Member();
  const { membership } = member;
  member.measure(2, 2 * INTERVAL);
  membership.congestion = 0;
  for (const puppet of member.puppets) puppet.answers = false;
  member.advance(0);
  assertEquals([congestionOf(membership), membership.budget.turns], [4, 1], "congestion and pings per interval");
  member.skip(INTERVAL);
  sendProbe(membership, member.peer(3));
  assertEquals(nextProbeDue(membership) - member.now, 2.5 * INTERVAL, "the wait before an indirect probe");
  member.skip(4 * INTERVAL);
  reviewProbes(membership);
  assertEquals(member.peer(3).suspicion, undefined, "the suspicion of m3 after four intervals");
  member.skip(1);
  assertEquals(congestionOf(membership), 0, "congestion without recent acks");
});

Deno.test("congestion: round trips under a tenth of the timeout are normal, however short the interval", () => {
  const member = new Member(10, { timeout: 30 * INTERVAL });
  member.measure(2, 2.9 * INTERVAL);
  assertEquals([congestionOf(member.membership), isSlow(member.membership, member.peer(2))], [0, false]);
});

Deno.test("congestion: a late ack counts only against its sender once another peer answers promptly", () => {
  const member = new Member();
  const { membership } = member;
  member.measure(2, TIMEOUT);
  member.measure(3, 1);
  assertEquals([congestionOf(membership), isSlow(membership, member.peer(2))], [0, true]);
});

Deno.test("congestion: neither a stranger's late ack nor a replayed one slows a member down", () => {
  const member = new Member();
  const { membership } = member;
  member.introduce(puppetOf(99));
  member.measure(99, TIMEOUT);
  assertEquals(congestionOf(membership), 0, "congestion after the stranger's ack");
  const { nonce } = ping(membership, member.peer(2));
  matchAck(membership, member.peer(2), nonce);
  member.skip(TIMEOUT);
  matchAck(membership, member.peer(2), nonce);
  assert(!isSlow(membership, member.peer(2)), "m2 is not slow after a replay of its ack");
});

Deno.test("congestion: a peer is slow until it answers promptly, restarts, or five timeouts pass", () => {
  const ends: Record<string, (member: Member) => void> = {
    "a prompt ack": (member) => member.measure(2, 1),
    "a restart": (member) => member.introduce(puppetOf(2, { boot: bootOf(102), incarnation: 2 })),
    "five timeouts": (member) => member.skip(5 * TIMEOUT + 1),
  };
  for (const [name, end] of Object.entries(ends)) {
    const member = new Member(2);
    member.measure(2, 2 * TIMEOUT);
    assert(isSlow(member.membership, member.peer(2)), "m2 is slow after an ack that took two timeouts");
    assertEquals(member.membership.roundTrips.mean, TIMEOUT, "the estimate counts one timeout at most");
    end(member);
    assert(!isSlow(member.membership, member.peer(2)), `m2 is no longer slow after ${name}`);
  }
});

Deno.test("congestion: a slow suspect gets no retries or indirect probes, but a ping before its removal", () => {
  const member = new Member();
  const { membership } = member;
  const peer = member.peer(2);
  member.measure(2, TIMEOUT);
  member.measure(3, 1);
  renewBudget(membership);
  sendProbe(membership, peer);
  suspect(membership, peer, 1, member.config.boot);
  member.skip(INTERVAL / 2);
  reviewProbes(membership);
  assertEquals([listAwaited(membership).length, peer.probe?.asked], [0, 0], "retries and indirect probes");
  member.skip(4 * TIMEOUT);
  lookUpCondemned(membership);
  assert(membership.lookups.has(peer), "m2 is pinged before its removal");
});

Deno.test("congestion: a suspicion ages more slowly if acks are late, unless the suspect has left", () => {
  const member = new Member();
  const { membership } = member;
  for (const n of [2, 3]) suspect(membership, member.peer(n), 1, bootOf(5));
  condemn(membership, member.peer(4), dead(puppetOf(4), true));
  const prolong = (): number[] => {
    prolongSuspicions(membership);
    return [2, 3, 4].map((n) => member.peer(n).suspicion!.since);
  };
  member.measure(2, 2 * INTERVAL);
  assertEquals(prolong(), [80, 80, 0], "the ms that m2, m3 and m4 gain in a congested interval");
  member.measure(5, 1);
  assertEquals(prolong(), [80 + 75, 80, 0], "the same after another interval, in which only m2 is slow");
});

Deno.test("congestion: a release is repeated once per timeout if the voter is slow or leaves it unanswered", () => {
  for (const [trip, expected] of [[1, [4, 2]], [2 * INTERVAL, [0, 2]]] as const) {
    const member = new Member(2);
    member.measure(2, trip);
    const [voter] = member.puppets;
    voter!.answers = false;
    member.advance(0);
    const released = { election: DEFAULT_ELECTION, term: 1, successor: undefined, unanswered: false };
    noteTerm(member.state.lease, DEFAULT_ELECTION, released.term);
    queueRelease(member.state.election, member.peer(2), released);
    const repeatsIn = (intervals: number): number => {
      const beats = Array.from({ length: intervals }, () => [...member.ping(voter!), ...member.advance(INTERVAL)]);
      return messages(beats.flat(), "release").length;
    };
    assertEquals([repeatsIn(4), repeatsIn(6)], [...expected], `repeats after a round trip of ${trip} ms`);
  }
});

Deno.test("congestion: lower ranks ping the voters less, the worse their prospects of a quorum", () => {
  for (
    const [votes, voters, rank, expected] of [
      [false, "slow", 4, 22],
      [true, "prompt", 50, 22],
      [true, "slow", 50, 2],
      [false, "reached", 50, 22],
      [false, "prompt", 50, 2],
      [false, "slow", 50, 0],
    ] as const
  ) {
    const member = new Member();
    const addresses = [member.config, ...member.puppets].map(({ address }) => address);
    member.input({ kind: "peers", addresses, voters: [votes ? 1 : 4, 2, 3].map(addressOf), clusterSize: 3 });
    member.measure(5, 1);
    member.skip(TIMEOUT);
    if (voters === "reached") { for (const puppet of member.puppets) member.ping(puppet); }
    if (voters === "slow") { for (let n = 2; n <= 11; n++) member.measure(n, INTERVAL + 1); }
    const waits = Array.from({ length: 22 }, (_, index) => (30 + index) * INTERVAL);
    const searches = waits.filter((waited) => isSearchDue(member.state.election, rank, 0.5, waited)).length;
    assertEquals(searches, expected, `searches in 22 intervals at rank ${rank}, votes: ${votes}, ${voters} voters`);
  }
});

Deno.test("congestion: a voter counts as one-way only if it left a ping unanswered", () => {
  const member = new Member();
  member.state.election.default.vacantSince = member.now;
  member.skip(TIMEOUT);
  ping(member.membership, member.peer(2));
  member.skip(2 * INTERVAL);
  const deaf = quorumStatusOf(member.state).voters.filter(({ state }) => state === "one-way");
  assertEquals(deaf.map(({ id }) => id), ["m2"]);
});

Deno.test("congestion: late acks delay a removal in a large cluster, but not in a full mesh", () => {
  for (const [peers, stays] of [[9, false], [10, true]] as const) {
    const member = new Member(peers);
    member.measure(2, INTERVAL + 1);
    for (const puppet of member.puppets) puppet.answers = false;
    member.advance(0);
    condemn(member.membership, member.peer(2), dead(puppetOf(2)));
    member.advance(1.2 * TIMEOUT);
    assertEquals(member.peer(2).alive, stays, `whether m2 is still one of ${peers} peers`);
  }
});

Deno.test("congestion: a large cluster pings a newly listed peer at once", () => {
  const member = new Member(20);
  const voters = [member.config, ...member.puppets].map(({ address }) => address);
  member.input({ kind: "peers", addresses: [...voters, addressOf(99)], voters, clusterSize: voters.length });
  assert(messages(member.advance(0), "ping").some(({ address }) => address === addressOf(99)), "m99 is pinged");
});
