/**
 * Probes. A pinged peer must respond in time. If it does not answer promptly, other peers probe it indirectly, so one
 * lossy path causes no suspicion. If that also fails, the peer is suspected.
 *
 * @module
 */

import { probeTimeout } from "./swim.ts";
import { drop } from "../drop.ts";
import { isSlow, isSwamped, strainOf } from "./congestion.ts";
import { paceOf } from "./pace.ts";
import type { Peer, PendingProbe } from "./peer.ts";
import { type Boot, type Nack, NO_COOKIE, type Ping, type Probe, type Vouch } from "../message/message.ts";
import type { Mutable } from "../message/blank.ts";
import { sample } from "../util/random.ts";
import { cookieTo, ping, send } from "./sending.ts";
import { type IndirectProbe, isCredible, type Membership } from "./state.ts";
import { changeLocalHealth, clearSuspicion, postponeSuspicion, suspect } from "./suspicion.ts";
import { LIMITS } from "../../base/limits.ts";

/**
 * A sign of life shortly before a ping counts as its answer, because crossing pings need no ack. This is its maximum
 * age, as a fraction of the time between two pings.
 */
const FRESH = 0.75;
/** Delay before an indirect probe, and before a helper sends a nack, as fractions of the interval. */
const ASK_AFTER = 0.5;
const NACK_AFTER = 0.3;

/** Pings a peer and waits for a sign of life. The caller may add to the ping that is returned. */
export function sendProbe(self: Membership, peer: Peer): Mutable<Ping> {
  beginProbe(self, peer);
  return ping(self, peer);
}

function beginProbe(self: Membership, peer: Peer): void {
  if (!peer.alive || peer.probe !== undefined) return;
  if (isFresh(self, peer, self.context.now)) return;
  self.probing.begin(peer, self.context.now);
}

/** Records a direct sign of life and vouches for the peer to the members that asked about it. */
export function noteSign(self: Membership, peer: Peer): void {
  peer.lastHeard = self.context.now;
  peer.lastSign = self.context.now;
  noteLife(self, peer);
  const indirect = self.indirectProbes.get(peer.address);
  if (indirect === undefined) return;
  self.indirectProbes.delete(peer.address);
  for (const boot of indirect.askers) {
    const asker = self.byBoot.get(boot);
    if (asker !== undefined) vouch(self, asker, peer);
  }
}

/** Handles an indirect probe request. Vouches for the target immediately, or as soon as it answers. */
export function answerProbe(self: Membership, asker: Peer, probe: Probe): void {
  const target = self.peers.get(probe.target);
  if (target === undefined || target === asker) return;
  if (target.alive && self.context.now - target.lastHeard <= self.context.config.interval) {
    return vouch(self, asker, target);
  }
  const trusts = isCredible(self, asker);
  const indirect = self.indirectProbes.get(target.address) ?? beginIndirectProbe(self, target, trusts);
  if (indirect === undefined) return;
  indirect.askers.add(asker.boot);
  // Pinging on behalf of a stranger would amplify its traffic and direct it at third parties.
  if (indirect.pinged || !trusts) return;
  indirect.pinged = true;
  ping(self, target);
}

function beginIndirectProbe(self: Membership, target: Peer, trusts: boolean): IndirectProbe | undefined {
  // Askers that are not trusted get only half of the capacity, so that they cannot crowd out the others.
  const most = trusts ? LIMITS.pendingProbes : LIMITS.pendingProbes / 2;
  if (self.indirectProbes.size >= most || !(target.alive || target.configured)) return undefined;
  const { interval, timeout } = self.context.config;
  const nackAt = self.context.now + NACK_AFTER * interval;
  const until = self.context.now + timeout;
  const indirect: IndirectProbe = { askers: new Set(), pinged: false, nackAt, until };
  self.indirectProbes.set(target.address, indirect);
  return indirect;
}

/** Handles a helper's report that it heard the target `age` ms ago. */
export function acceptVouch(self: Membership, helper: Peer, { target, boot, age }: Vouch): void {
  if (!isCredible(self, helper)) return drop(self.context, "unverified");
  const peer = self.peers.get(target);
  if (peer?.alive !== true || peer.boot !== boot) return;
  peer.lastSign = Math.max(peer.lastSign, self.context.now - age);
  noteLife(self, peer);
}

/** Handles a nack: the helper is reachable but cannot hear the target either. */
export function acceptNack(self: Membership, helper: Peer, { target }: Nack): void {
  if (!isCredible(self, helper)) return drop(self.context, "unverified");
  const probe = self.peers.get(target)?.probe;
  if (probe?.asked !== undefined && probe.nacks < probe.asked) probe.nacks += 1;
}

/** Suspects peers whose probes timed out, starts indirect probes for silent peers, and sends the nacks that are due. */
export function reviewProbes(self: Membership): void {
  // Probes are ordered by start time, so failed ones come first.
  for (;;) {
    const first = self.probing.peers[0];
    if (first === undefined || self.context.now < failsAt(self, first.probe!)) break;
    fail(self, first, first.probe!);
  }
  const { peers } = self.probing;
  for (let index = 0; index < peers.length; index++) {
    const peer = peers[index]!;
    const probe = peer.probe!;
    if (probe.asked === undefined && self.context.now >= asksAt(self, probe)) probe.asked = askOthers(self, peer);
  }
  if (self.indirectProbes.size === 0) return;
  for (const [target, indirect] of self.indirectProbes) {
    if (self.context.now >= indirect.until) self.indirectProbes.delete(target);
    else if (self.context.now >= indirect.nackAt) {
      indirect.nackAt = Infinity;
      for (const boot of indirect.askers) nack(self, boot, target);
    }
  }
}

/** Returns when {@linkcode reviewProbes} is next due. */
export function nextProbeDue(self: Membership): number {
  let due = Infinity;
  const { peers } = self.probing;
  for (let index = 0; index < peers.length; index++) {
    const probe = peers[index]!.probe!;
    due = Math.min(due, failsAt(self, probe));
    if (probe.asked === undefined) due = Math.min(due, asksAt(self, probe));
  }
  if (self.indirectProbes.size === 0) return due;
  for (const { nackAt, until } of self.indirectProbes.values()) due = Math.min(due, nackAt, until);
  return due;
}

/** Whether any peer owes a sign of life. */
export function isAwaited(self: Membership): boolean {
  for (const peer of self.probing.peers) if (isOverdue(self, peer)) return true;
  // This runs for every packet, and iterating a set allocates.
  if (self.suspects.size === 0) return false;
  for (const peer of self.suspects) if (isOverdue(self, peer)) return true;
  return false;
}

/** Returns the peers that owe a sign of life, longest wait first. */
export function listAwaited(self: Membership): Peer[] {
  return [...self.probing.peers, ...self.suspects].filter((peer) => isOverdue(self, peer));
}

/** Whether to ping the peer again before the next heartbeat, because a datagram may have been lost. */
function isOverdue(self: Membership, peer: Peer): boolean {
  if (isSlow(self, peer)) return false;
  const { probe, suspicion } = peer;
  return suspicion?.own === true ||
    (probe !== undefined && self.context.now < probe.startedAt + self.context.config.interval);
}

/** Extends the peers' deadlines after this member was paused for `ms`, so they are not blamed for the silence. */
export function forgiveSilence(self: Membership, ms: number): void {
  changeLocalHealth(self, 1);
  const later = (at: number): number => Math.min(self.context.now, at + ms);
  for (const peer of self.byBoot.values()) {
    peer.lastSign = later(peer.lastSign);
    peer.lastHeard = later(peer.lastHeard);
  }
  for (const { probe } of self.probing.peers) probe!.startedAt = later(probe!.startedAt);
  for (const peer of self.suspects) postponeSuspicion(self, peer, ms);
}

/** Ends any probe or suspicion that the latest sign of life answers. */
function noteLife(self: Membership, peer: Peer): void {
  if (peer.probe !== undefined && isFresh(self, peer, peer.probe.startedAt)) {
    self.probing.end(peer);
    changeLocalHealth(self, -1);
  }
  // A direct or vouched sign of life overrides a rumor.
  if (peer.suspicion !== undefined && peer.lastSign > peer.suspicion.since) {
    clearSuspicion(self, peer);
  }
}

function isFresh(self: Membership, peer: Peer, startedAt: number): boolean {
  return peer.lastSign >= startedAt - FRESH * paceOf(self) * self.context.config.interval;
}

function failsAt(self: Membership, { startedAt }: PendingProbe): number {
  return startedAt + probeTimeout(self.context.config.interval, strainOf(self));
}

function asksAt(self: Membership, { startedAt }: PendingProbe): number {
  return startedAt + ASK_AFTER * self.context.config.interval * (1 + self.congestion);
}

function fail(self: Membership, peer: Peer, { asked = 0, nacks }: PendingProbe): void {
  self.probing.end(peer);
  // If no helper even sent a nack, the fault may be local. Some helpers may be dead too, so one nack is enough to show
  // that this member can receive.
  if (asked > 0 && nacks === 0) changeLocalHealth(self, 1);
  suspect(self, peer, peer.incarnation, self.context.config.boot);
}

/** Requests indirect probes of a silent peer. Returns the number of helpers asked. */
function askOthers(self: Membership, silent: Peer): number {
  const { budget } = self;
  if (budget.asked <= 0 || isSwamped(self, silent)) return 0;
  self.budget = { ...budget, asked: budget.asked - 1 };
  const others = [...self.byBoot.values()].filter((peer) =>
    peer !== silent && peer.suspicion === undefined && isCredible(self, peer) && cookieTo(peer) !== NO_COOKIE
  );
  const helpers = sample(self.context.random, others, budget.helpers);
  for (const helper of helpers) send(self, helper, { kind: "probe", target: silent.address });
  return helpers.length;
}

function vouch(self: Membership, asker: Peer, target: Peer): void {
  const age = Math.max(0, self.context.now - target.lastHeard);
  send(self, asker, { kind: "vouch", target: target.address, boot: target.boot, age });
}

function nack(self: Membership, boot: Boot, target: string): void {
  const asker = self.byBoot.get(boot);
  if (asker !== undefined) send(self, asker, { kind: "nack", target });
}
