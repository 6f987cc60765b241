/**
 * Lets `@polis/democracy/http` run requests on the shards of one spread. Each shard has its own gate, but they share
 * their limits and warnings, so that neither grows with the number of shards.
 *
 * @module
 */

import type { LeaderInfo } from "../../core/effect.ts";
import type { RequestGate, RoutingScope } from "./request_gate.ts";

/** The shards of one spread, as the HTTP wrappers see them. */
export interface GatedShards extends RoutingScope {
  readonly isSpread: true;
  /** Returns a shard's gate, or undefined if this member does not list the name. */
  gate(name: string): RequestGate | undefined;
  /** Returns the known owner, unless that is this member. Other members may list names that this one does not. */
  leadingPeer(name: string): LeaderInfo | null;
}
