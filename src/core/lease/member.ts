/**
 * What concerns a whole process, as a voter and as a candidate: its clocks, its end, and the ends of its peers.
 *
 * @module
 */

import type { ConfigChanges, Ends, Instant } from "../input.ts";
import { type Boot, DEFAULT_ELECTION, type Message } from "../message/message.ts";
import type { WitnessRecord } from "../message/record.ts";
import type { Fact } from "../util/access.ts";
import { expect } from "../util/invariant.ts";
import { empty } from "../util/small_set.ts";
import { type Draft, endOwnBoot, followRecord, type Process, reviewSize, sendWrite, takeEnds } from "../voters/mod.ts";
import { release } from "./acceptor.ts";
import { endExpiredLeases, keepVotes } from "./leases.ts";
import { hasJumped, hasNoVoteInForce, noteClocks, suspend } from "./quarantine.ts";
import { type LeaseState, NO_PEER_CLAIMS } from "./state.ts";
import { endSupport } from "./support.ts";
import { highestTermOf } from "./terms.ts";

/** Begins a step: sets the clocks, and ends expired leases. Returns whether the clocks have jumped apart. */
export function advance(self: LeaseState, { now, wall }: Fact<Instant>): boolean {
  const { context } = self;
  context.now = Math.max(context.now, now);
  context.wall = wall;
  self.acceptor.claims = NO_PEER_CLAIMS;
  self.received.message = undefined;
  empty(context.effects);
  const isJump = hasJumped(self, context);
  reviewSize(context.voters);
  noteClocks(self);
  endExpiredLeases(self);
  return isJump;
}

/**
 * Keeps a peer's message until the next step. The caller then decides whether its request, answer or release is taken.
 */
export function deliver({ received }: LeaseState, address: string, boot: Boot, message: Fact<Message>): void {
  received.address = address;
  received.boot = boot;
  received.message = message;
}

/** Changes the options that may change at run time. */
export function updateConfig({ context }: LeaseState, changes: Fact<ConfigChanges>): void {
  const old = context.config;
  const { weight = old.weight, eligible = old.eligible, metadata = old.metadata, sealed = old.sealed } = changes;
  context.config = { ...old, weight, eligible, metadata, sealed, hasKey: changes.hasKey ?? old.hasKey };
}

/** Goes on as a new process, whose boot has never been used. The former one has ended. */
export function reboot(self: LeaseState, boot: Fact<Boot>): void {
  const { context, context: { voters } } = self;
  suspend(self);
  endOwnBoot(voters);
  context.config = { ...context.config, boot };
  context.effects.unshift({ kind: "reboot", boot });
  if (voters.recorded !== undefined) followRecord(voters.recorded);
}

/**
 * Stops voting and standing for good, so that this member may say that it leaves. Returns whether none of its votes is
 * in force.
 */
export function leave(self: LeaseState): boolean {
  expect(self.proposer.candidacies.size === 0, "a member leaves after its candidacies have ended");
  self.hasLeft = true;
  endOwnBoot(self.context.voters);
  return hasNoVoteInForce(self);
}

/** Frees all votes for a process that has said that it leaves. */
export function freeLeaver(self: LeaseState, { address, boot }: Fact<Process>): void {
  keepVotes(self, address, boot);
  freeVotes(self, boot);
}

/**
 * Takes the host's proofs, and frees the votes for the processes that are gone: they have ended, and nothing uses their
 * leases. Returns those processes.
 */
export function freeGone(self: LeaseState, ends: Fact<Ends>): readonly Boot[] {
  // A process that has ended but is not gone keeps its votes until they expire. Its work may have outlived it.
  const gone = takeEnds(self.context.voters.recorded!, ends);
  for (const boot of gone) freeVotes(self, boot);
  return gone;
}

function freeVotes(self: LeaseState, boot: Boot): void {
  endSupport(self, boot);
  release(self, boot, DEFAULT_ELECTION, Infinity);
}

/** Asks the witness to store the next record, whose floor is the highest term seen. Returns that record. */
export function writeRecord(self: LeaseState, draft: Draft): WitnessRecord {
  return sendWrite(self.context.voters.recorded!, draft, highestTermOf(self));
}
