/**
 * Probes that await a response.
 *
 * @module
 */

import { SmallSet } from "../util/small_set.ts";
import type { Peer, PendingProbe } from "./peer.ts";

/** Peers that were pinged and have not responded, oldest probe first. */
export class PendingProbes {
  readonly #peers = new SmallSet<Peer>();
  /** Finished probes kept for reuse, because nearly every ping starts one. */
  readonly #spare: PendingProbe[] = [];

  /** In the order in which their probes began. */
  get peers(): readonly Peer[] {
    return this.#peers.items;
  }

  /** Starts a probe at `now`, in monotonic ms. The peer must not have one pending. */
  begin(peer: Peer, now: number): void {
    const probe = this.#spare.pop() ?? { startedAt: now, asked: undefined, nacks: 0 };
    probe.startedAt = now;
    probe.asked = undefined;
    probe.nacks = 0;
    peer.probe = probe;
    this.#peers.add(peer);
  }

  /** Ends the peer's probe, if any. */
  end(peer: Peer): void {
    if (peer.probe === undefined) return;
    this.#spare.push(peer.probe);
    peer.probe = undefined;
    this.#peers.delete(peer);
  }
}
