/**
 * Which outage a set gets. The long one outlasts more of the witness's absence, but is also the wait after the voters
 * have vanished together. So a set gets it only if that is unlikely.
 *
 * The two times cannot differ. A member that is cut off from everything sees only a witness that is away, so whoever
 * replaces it must wait for as long as it may go on leading. Recovery takes up to a third longer if the voters had
 * just come back from an earlier silence.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { currentOf } from "../message/record.ts";
import type { Process } from "../voters/mod.ts";
import { hostOf, isLopsided, isSameMachine, type Nominee } from "./machines.ts";
import type { WitnessState } from "./state.ts";

/** In long outages: how long a cluster must be calm after it has lost the long outage again, at first and at most. */
const DAMPING = { first: 2, most: 10 };

/** Returns how long a peer has run, in ms. Its first incarnation was the time of its start, on its own wall clock. */
export function uptimeOf({ context: { now, wall } }: WitnessState, { aliveSince, incarnation }: Peer): number {
  return Math.max(now - aliveSince, wall - incarnation);
}

/** Returns the outage for a set of these voters, in ms. `uptimes` are those of all members that stay. */
export function chooseOutage(self: WitnessState, voters: readonly Nominee[], uptimes: readonly number[]): number {
  const { config: { outage, shortOutage, isAdaptive }, election, recorded: { record }, context: { now } } = self;
  // If nobody stays, the voters are about to vanish together.
  if (!isAdaptive) return uptimes.length === 0 || isLone(self, voters) ? shortOutage : outage;
  if (!isSettled(voters, uptimes, outage) || isAtRisk(self, voters)) return shortOutage;
  // A new member cannot know whether the choice is damped.
  const mayChoose = now - election.lease.startedAt >= outage || (record && currentOf(record).outage >= outage);
  return mayChoose && now >= self.dampedUntil ? outage : shortOutage;
}

/**
 * Whether most members have run for `outage`, and such voters on more than one machine. New members are often a release
 * that fails, or that is about to replace all others.
 */
export function isSettled(voters: readonly Nominee[], uptimes: readonly number[], outage: number): boolean {
  const [first, ...others] = voters.filter(({ uptime }) => uptime >= outage);
  const settled = uptimes.filter((uptime) => uptime >= outage).length;
  return 2 * settled > uptimes.length && others.some((other) => !isSameMachine(first!, other));
}

/** Whether one event may take most of these voters, or a member could take over from them only by a notice. */
function isAtRisk(self: WitnessState, voters: readonly Nominee[]): boolean {
  return isLopsided(voters) || isPeerCutOff(self) || voters.some(({ voter }) => isTerminating(self, voter));
}

/** Whether the platform is about to kill a voter. No signal may reach it before that. */
export function isTerminating({ terminating }: WitnessState, { address }: Process): boolean {
  return terminating.includes(address);
}

function isPeerCutOff({ config, peerCutOffAt, context: { now } }: WitnessState): boolean {
  return now - peerCutOffAt < config.outage;
}

/** Notes that the current set has a shorter outage than the one before. Under an autoscaler that happens again and again. */
export function noteShortened(self: WitnessState): void {
  const { config: { outage }, context: { now } } = self;
  const most = DAMPING.most * outage;
  const isAgain = now - self.dampedUntil < most;
  self.damping = isAgain ? Math.min(Math.max(2 * self.damping, DAMPING.first * outage), most) : 0;
  self.dampedUntil = now + self.damping;
}

/** Starts the wait for a calm cluster anew if it is still running, and the cluster is not settled with these voters. */
export function prolongDamping(self: WitnessState, voters: readonly Nominee[], uptimes: readonly number[]): void {
  const { config: { outage, isAdaptive }, context: { now } } = self;
  if (isAdaptive && now < self.dampedUntil && !isSettled(voters, uptimes, outage)) {
    self.dampedUntil = now + self.damping;
  }
}

/** The rule without `adaptiveOutage`. Voters on one host count as one while a member elsewhere posts notices. */
function isLone({ config, noticeAt, context: { now } }: WitnessState, voters: readonly Nominee[]): boolean {
  const hosts = new Set(voters.map(({ voter }) => hostOf(voter.address)));
  return voters.length === 1 || (hosts.size === 1 && now - noticeAt < config.outage);
}
