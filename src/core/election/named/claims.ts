/**
 * Sends the claims of named elections, at a pace that the voters keep up with. Without flow control a busy machine falls further
 * behind with every retransmission, until no answer arrives in time.
 *
 * @module
 */

import { LIMITS } from "../../../base/limits.ts";
import type { Peer } from "../../membership/peer.ts";
import { send } from "../../membership/sending.ts";
import type { Claim, Request } from "../../message/message.ts";
import { CLAIM_BYTES, textBytes } from "../../message/size.ts";
import { backingOf } from "../asking.ts";
import { type ElectionState, recordOf } from "../state.ts";
import type { Bid } from "./state.ts";

/** The lower bound on the window of concurrent candidacies. */
const LEAST_WINDOW = 16;
/** The fraction of a timeout after which a candidacy counts as slow. Renewals wait in the same queues as its claims. */
const SLOW = 1 / 4;

/** Adjusts the window of concurrent candidacies after one wins or times out. */
export function adjustWindow({ named, context: { now, config } }: ElectionState, { startedAt }: Bid): void {
  const isSlow = now - startedAt > SLOW * config.timeout;
  named.window = Math.max(LEAST_WINDOW, Math.min(named.window + (isSlow ? -1 : 1), LIMITS.candidacies));
}

/**
 * Claims each voter's missing votes. With `isFreshOnly`, sends only first claims. Part 0 of a request rides on a ping.
 */
export function sendClaims(self: ElectionState, isFreshOnly = false): void {
  const { named: { owed, fresh }, membership: { voters } } = self;
  for (const peer of voters.items) {
    const bids = isFreshOnly ? fresh : owed.get(peer.address);
    if (peer.alive && bids !== undefined && bids.size > 0) claimFrom(self, peer, bids);
  }
  fresh.clear();
}

/** Whether the last claim may still wait in the voter's queue: it has answered neither that request nor a later one. */
function isInFlight(self: ElectionState, peer: Peer, { claimed }: Bid): boolean {
  const [known, { changeover }] = [backingOf(self, peer.address), recordOf(self, peer)];
  if (changeover === undefined && known !== undefined && known.boot !== peer.boot) return false;
  return (claimed.get(peer) ?? 0) > ((changeover ?? known)?.sequence ?? 0);
}

/** Sends a voter one batch: as many of these claims as the newest request can carry. */
export function claimFrom(self: ElectionState, peer: Peer, bids: Iterable<Bid>): void {
  const { context: { config }, asking } = self;
  const { changeover } = recordOf(self, peer);
  let [part, room, claims]: [number, number, Claim[]] = [1, config.rumorBytes, []];
  const flush = (): void => {
    const request: Request = { sequence: asking.sequence, part, lease: asking.lease, urgent: true, claims };
    send(self.membership, peer, { kind: "claims", request });
    [part, room, claims] = [part + 1, config.rumorBytes, []];
  };
  for (const made of bids) {
    if (isInFlight(self, peer, made)) continue;
    const bytes = CLAIM_BYTES + textBytes(made.election);
    if (claims.length > 0 && (room < bytes || claims.length >= LIMITS.electionsPerMessage)) flush();
    if (part >= LIMITS.requestParts) return;
    made.claimed.set(peer, asking.sequence);
    if (changeover !== undefined) changeover.awaited = made.election;
    claims.push(claimOf(made));
    room -= bytes;
  }
  if (claims.length > 0) flush();
}

/** Returns the claims to send to a voter. */
export function claimOf({ election, term, succeeds, elected: inOffice }: Bid): Claim {
  return { election, term, succeeds, inOffice };
}
