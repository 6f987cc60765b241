/** Tests that no stale state carries over from an earlier probe, ping, message or process at the same address. */

import { assert, assertEquals } from "@std/assert";
import { beginCandidacy } from "../../src/core/lease/candidacy.ts";
import { countAnswer, openRequest } from "../../src/core/lease/proposer.ts";
import { recordOf } from "../../src/core/election/state.ts";
import { markDead, matchAck } from "../../src/core/membership/membership.ts";
import { type Peer, unknownPeer } from "../../src/core/membership/peer.ts";
import { PendingProbes } from "../../src/core/membership/pending_probes.ts";
import { NO_COOKIE } from "../../src/core/message/message.ts";
import {
  addressOf,
  bootOf,
  INTERVAL,
  messages,
  ofKind,
  type Puppet,
  puppetOf,
  Solo,
  statusOf,
  TIMEOUT,
} from "./harness.ts";
import { dead } from "./rumors.ts";
import { reasons } from "./village.ts";

function pair(): { solo: Solo; puppet: Puppet; peer: Peer } {
  const puppet = puppetOf(2);
  const solo = new Solo([puppet], { eligible: false });
  solo.introduce(puppet);
  return { solo, puppet, peer: solo.state.membership.peers.get(puppet.address)! };
}

/** Starts a new process at the puppet's address. */
function restart(solo: Solo, puppet: Puppet): void {
  Object.assign(puppet, { boot: bootOf(0x200), incarnation: puppet.incarnation + 1, beat: 0 });
  solo.introduce(puppet);
  assertEquals(solo.state.membership.peers.get(puppet.address)?.boot, puppet.boot);
}

Deno.test("a reused probe keeps no earlier state", () => {
  const probes = new PendingProbes();
  const [first, second] = [unknownPeer(addressOf(2)), unknownPeer(addressOf(3))];
  probes.begin(first, 10);
  Object.assign(first.probe!, { asked: 3, nacks: 2 });
  probes.end(first);
  probes.begin(second, 20);
  assertEquals(second.probe, { startedAt: 20, asked: undefined, nacks: 0 });
});

Deno.test("an ack answers a ping once, and not later than a timeout", () => {
  const { solo: { state: { membership } }, peer } = pair();
  const sentAgo = (ms: number) =>
    peer.pings.add({ ...membership.context, now: membership.context.now - ms }, membership.nonces.configured);
  const [fresh, old, tooOld] = [0, TIMEOUT, TIMEOUT + 1].map(sentAgo);
  assertEquals([fresh, fresh, old, tooOld].map((nonce) => matchAck(membership, peer, nonce)), [
    true,
    false,
    true,
    false,
  ]);
});

Deno.test("an ack of a ping to the previous process does not admit the new one", () => {
  const { solo, puppet, peer } = pair();
  const nonce = peer.pings.add(solo.state.context, solo.state.membership.nonces.configured);
  restart(solo, puppet);
  assertEquals(peer.pings.find(nonce), undefined);
});

Deno.test("a new process at an address always receives the voter list", () => {
  const { solo, puppet } = pair();
  solo.advance(10 * INTERVAL);
  const tellings = (effects: ReturnType<Solo["advance"]>) =>
    messages(effects, "ping").filter(({ message }) => message.voters !== undefined).length;
  assertEquals(tellings(solo.advance(5 * INTERVAL)), 0, "the process knows the list by now");
  restart(solo, puppet);
  assert(tellings(solo.advance(5 * INTERVAL)) > 0, "the next process should get the list");
});

Deno.test("a new process does not inherit its predecessor's voter or leader status", () => {
  const { solo, puppet, peer } = pair();
  Object.assign(recordOf(solo.state.election, peer), { endedTerm: 99, wasted: 3 });
  restart(solo, puppet);
  const { endedTerm, wasted } = recordOf(solo.state.election, peer);
  assertEquals({ endedTerm, wasted }, { endedTerm: 0, wasted: 0 });
});

Deno.test("a vote does not rely on a replacement voter's promise, even in the same epoch", () => {
  const { solo: { state: { lease, context } }, puppet: { address, boot } } = pair();
  context.now += TIMEOUT;
  const { election, term, granted } = beginCandidacy(lease, "", undefined);
  const answer = (boot: string, votes) => {
    openRequest(lease, TIMEOUT);
    countAnswer(lease, { address, boot }, { sequence: lease.proposer.sequence, epoch: 5, votes });
  };
  lease.observer.won = () => {};
  answer(boot, [{ election, term, refusal: undefined, limit: 0 }]);
  assert(granted.has(address), "the vote should rely on the promise of that process");
  answer(bootOf(0x200), []);
  assert(!granted.has(address), "the promise belongs to another process");
});

Deno.test("a member's older status does not overwrite a newer one", () => {
  const { solo, puppet, peer } = pair();
  puppet.weight = 8;
  solo.ping(puppet);
  assertEquals(peer.weight, 8);
  solo.ping({ ...puppet, beat: puppet.beat - 1, weight: 3 });
  assertEquals(peer.weight, 8, "a report with the same beat as the newest");
});

Deno.test("an ack without a recent ping does not bring a member back", () => {
  const { solo, puppet, peer } = pair();
  solo.pause(2 * TIMEOUT);
  markDead(solo.state.membership, peer);
  const nobody = { cookie: NO_COOKIE, answer: undefined, gossip: undefined, voters: undefined };
  const dropped = solo.packet(puppet, {
    kind: "ack",
    metadata: undefined,
    nonce: 99_999,
    status: statusOf(puppet),
    ...nobody,
  });
  assertEquals(reasons(dropped), ["bad-cookie"]);
  assertEquals(solo.ids, []);
});

Deno.test("a burst of death rumors removes no member without a probe", () => {
  const puppets = Array.from(
    { length: 120 },
    (_, n) => puppetOf(2, { id: `p${n}`, boot: bootOf(0x100 + n), address: `10.1.0.${n}:1` }),
  );
  const solo = new Solo(puppets, { eligible: false });
  for (const puppet of puppets) solo.introduce(puppet);
  solo.pause(2 * TIMEOUT);
  for (const puppet of puppets.slice(1)) puppet.answers = false;
  const [teller, ...rest] = puppets;
  const from = solo.log.length;
  solo.tell(teller!, ...rest.map((puppet) => dead(puppet)));
  solo.advance(60 * INTERVAL);
  const log = solo.log.slice(from);
  const asked = new Set<string>();
  for (const effect of log) {
    if (effect.kind === "send" && effect.message.kind === "ping") asked.add(effect.address);
    if (effect.kind === "removed") {
      assert(asked.has(effect.member.source), `${effect.member.id} should be pinged before its removal`);
    }
  }
  assertEquals(ofKind(log, "removed").length, rest.length, "silent peers should be removed");
});

Deno.test("a restarted member is heard at once, though its beat starts again", () => {
  const { solo, puppet, peer } = pair();
  puppet.beat = 1000;
  solo.ping(puppet);
  restart(solo, puppet);
  puppet.weight = 8;
  solo.ping(puppet);
  assertEquals(peer.weight, 8);
});

Deno.test("a restarted member is followed, whatever term its previous process led or ended", () => {
  const { solo, puppet } = pair();
  puppet.leading = { term: 20, remaining: TIMEOUT };
  solo.ping(puppet);
  solo.release(puppet, 20);
  assertEquals(solo.leader, undefined);
  puppet.leading = { term: 10, remaining: TIMEOUT };
  restart(solo, puppet);
  solo.ping(puppet);
  assertEquals(solo.leader, puppet.id);
});
