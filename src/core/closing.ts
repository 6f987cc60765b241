/**
 * Shutdown. The member hands over leadership, stays while its peers need its vote, and then sends leave messages until
 * they are acknowledged.
 *
 * @module
 */

import { endVoting, withdraw } from "./election/commands.ts";
import { isVoteWanted } from "./election/readiness.ts";
import { repeatReleases } from "./election/releases.ts";
import { cookieTo } from "./membership/sending.ts";
import { audience, nextNonce } from "./membership/state.ts";
import { sample } from "./random.ts";
import type { Closing, Farewell, MemberState } from "./state.ts";

/** Maximum time that a closing member stays because its peers need its vote, in timeouts. */
export const STAY = 2;
/** Leave messages sent per interval, and the number of intervals to keep sending them. */
const FAREWELLS = 4;
const FAREWELL_INTERVALS = 2;
/** Number of peers notified besides the voters when the cluster is not a full mesh. They gossip to the rest. */
const TOLD = 10;

/**
 * Resigns if leading and announces that this member is leaving. A graceful close delays the announcement until the
 * peers form a quorum without this member. A later non-graceful call ends that wait. The `closed` effect follows.
 */
export function close(self: MemberState, graceful: boolean): void {
  const { election, ground: { now, config } } = self;
  const staysUntil = graceful ? now + STAY * config.timeout : now;
  if (self.closing === undefined) {
    self.closing = { staysUntil, farewell: undefined };
    withdraw(election, !graceful);
  } else self.closing.staysUntil = Math.min(self.closing.staysUntil, staysUntil);
}

/** Returns when the shutdown next needs a review. */
export function nextClosingDue({ staysUntil, farewell }: Closing): number {
  if (farewell === undefined) return staysUntil;
  return farewell.done ? Infinity : farewell.nextTry;
}

/**
 * Stops waiting once no peer needs this member's vote. Then resends the leave message until all recipients acknowledge
 * it or time runs out.
 */
export function reviewClosing(self: MemberState): void {
  const { closing, ground: { now } } = self;
  if (closing === undefined) return;
  if (closing.farewell === undefined) {
    if (now < closing.staysUntil && isVoteWanted(self.election)) return;
    closing.farewell = beginFarewell(self);
  }
  goOn(self, closing.farewell);
}

function beginFarewell({ membership, election, ground: { now, config, random } }: MemberState): Farewell {
  const farewell: Farewell = {
    idle: endVoting(election),
    pending: new Map(),
    until: now + FAREWELL_INTERVALS * config.interval,
    nextTry: -Infinity,
    done: false,
  };
  const told = new Set([...audience(membership), ...sample(random, [...membership.byBoot.values()], TOLD)]);
  for (const peer of told) {
    const leave = { boot: peer.boot, cookie: cookieTo(peer), nonce: nextNonce(membership, peer) };
    farewell.pending.set(peer.address, leave);
  }
  return farewell;
}

function goOn(self: MemberState, farewell: Farewell): void {
  const { now, config, effects } = self.ground;
  if (farewell.done) return;
  if (farewell.pending.size === 0 || now >= farewell.until) {
    farewell.done = true;
    effects.push({ kind: "closed" });
    return;
  }
  if (now < farewell.nextTry) return;
  const again = farewell.nextTry !== -Infinity;
  farewell.nextTry = now + config.interval / FAREWELLS;
  if (again) repeatReleases(self.election);
  for (const [address, { cookie, nonce }] of farewell.pending) {
    effects.push({ kind: "send", address, cookie, message: { kind: "leave", nonce, idle: farewell.idle } });
  }
}
