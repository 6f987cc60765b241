/**
 * The election under which a request must run: that of its wrapper, or the shard that the application has chosen.
 *
 * @module
 */

import type { LeaderInfo } from "../core/effect.ts";
import type { GatedShards } from "../host/http/gated_shards.ts";
import type { RequestGate, RoutingScope } from "../host/http/request_gate.ts";

/** Where a request can run. */
export interface Route {
  readonly scope: RoutingScope;
  /** The name of the election or shard; undefined for the default election. */
  readonly name: string | undefined;
  /** Returns undefined while this member does not list the shard. That can change while a request waits. */
  gate(): RequestGate | undefined;
  /** Returns the known leader, unless that is this member. */
  leadingPeer(): LeaderInfo | null;
}

/** Returns the route to the leader of a gate's election. */
export function leaderRoute(gate: RequestGate): Route {
  const { election } = gate;
  return { scope: election, name: election.name, gate: () => gate, leadingPeer: () => election.leadingPeer() };
}

/** Returns the route to a shard's owner. Only the request keeps it, because clients can invent any number of names. */
export function ownerRoute(shards: GatedShards, name: string): Route {
  return { scope: shards, name, gate: () => shards.gate(name), leadingPeer: () => shards.leadingPeer(name) };
}
