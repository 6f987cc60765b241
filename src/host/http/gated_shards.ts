/**
 * Lets `@polis/democracy/http` run requests on the shards of one spread. Each shard has its own gate, but they share
 * their limits and warnings, so that neither grows with the number of shards.
 *
 * @module
 */

import { ofThisRelease } from "../../base/release.ts";
import { VERSION } from "../../base/version.ts";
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

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const SHARDS_OWNER = Symbol.for("@polis/democracy/gated-shards");

/** Lets {@linkcode shardsOf} find the shards of a public `spread`. */
export function hostShards(spread: object, owner: { shards(): GatedShards }): void {
  Object.defineProperty(spread, SHARDS_OWNER, { value: { release: VERSION, owner } });
}

/** Returns the shards of a `Spread`, or undefined for anything else. */
export function shardsOf(spread: unknown): GatedShards | undefined {
  return ofThisRelease(Object(spread)[SHARDS_OWNER], "spread")?.owner.shards();
}
