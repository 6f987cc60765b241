/**
 * The application thread's cache of the members and the leaders.
 *
 * @module
 */

import type { LeaderInfo, MemberInfo } from "../core/effect.ts";
import type { Boot } from "../core/message/message.ts";
import type { Metadata } from "../core/message/metadata.ts";
import type { Mutable } from "../core/message/blank.ts";

/** A member as returned by `nodes()`. */
export interface NodeInfo {
  /** The member's id. */
  readonly id: string;
  /** The member's `ip:port`. */
  readonly source: string;
  /** The member's weight. The heaviest member is elected. */
  readonly weight: number;
  /** The member's role as seen by the local member. */
  readonly state: "leader" | "citizen";
  /** Whether the member is willing to lead. Peers also see `false` for a while after `resign()`, and during a close. */
  readonly eligible: boolean;
  /** Whether its vote counts. */
  readonly voter: boolean;
  /** Whether the local member sees it as the leader. */
  readonly leader: boolean;
  /** Whether it is the local member. */
  readonly self: boolean;
  /** The metadata that the member published with the `metadata` option or `update()`, if any. */
  readonly metadata?: Metadata;
}

/** The local member's own attributes. */
export type Self = Mutable<Pick<NodeInfo, "id" | "source" | "weight" | "eligible" | "voter" | "metadata">>;

/** The members of one cluster, seen by one of them. */
export class Roster {
  readonly self: Self;
  /** Whether the local member has joined and, if it is a voter, may vote. */
  ready = false;
  readonly #peers = new Map<Boot, MemberInfo>();
  /** The last reported leader of each election that has one. The default election has no name. */
  readonly #leaders = new Map<string | undefined, LeaderInfo>();

  constructor(self: Self) {
    this.self = self;
  }

  /** Applies an update of the member itself. */
  updateSelf(
    { weight, eligible, metadata }: Partial<Pick<Self, "weight" | "eligible">> & { metadata?: Metadata | null },
  ): void {
    const { self } = this;
    self.weight = weight ?? self.weight;
    self.eligible = eligible ?? self.eligible;
    if (metadata === null) delete self.metadata;
    else if (metadata !== undefined) self.metadata = metadata;
  }

  set(peer: MemberInfo): void {
    this.#peers.set(peer.boot, peer);
  }

  delete(peer: MemberInfo): void {
    this.#peers.delete(peer.boot);
  }

  hasEligiblePeer(): boolean {
    return this.#peers.values().some(({ eligible }) => eligible);
  }

  /** Whether a live peer with this id is willing to lead. */
  isEligible(id: string): boolean {
    for (const peer of this.#peers.values()) if (peer.id === id && peer.eligible) return true;
    return false;
  }

  /**
   * Returns an election's last reported leader. If that is the local member, check its lease, which may have expired.
   */
  leaderOf(election: string | undefined): LeaderInfo | null {
    return this.#leaders.get(election) ?? null;
  }

  /** Returns an election's last reported leader, unless that is the local member. */
  leadingPeer(election: string | undefined): LeaderInfo | null {
    const leader = this.leaderOf(election);
    return leader?.id === this.self.id ? null : leader;
  }

  setLeader(election: string | undefined, leader: LeaderInfo | null): void {
    if (leader === null) this.#leaders.delete(election);
    else this.#leaders.set(election, leader);
  }

  /** Returns the names of the named elections that have a leader. */
  elections(): string[] {
    return [...this.#leaders.keys()].filter((election) => election !== undefined);
  }

  /** Updates a member's metadata in every election that it leads. */
  refreshLeaders({ id, source, metadata }: MemberInfo): void {
    for (const [election, leader] of this.#leaders) {
      // The address must match too: a leader can be removed before its lease ends, and a new member may then take its
      // id.
      if (leader.id !== id || leader.source !== source) continue;
      this.#leaders.set(election, { id, source, token: leader.token, ...(metadata && { metadata }) });
    }
  }

  /** Whether a peer is alive at this `ip:port`. */
  isAt(source: string): boolean {
    for (const peer of this.#peers.values()) if (peer.source === source) return true;
    return false;
  }

  /** Whether a peer with this id is alive. */
  has(id: string): boolean {
    for (const peer of this.#peers.values()) if (peer.id === id) return true;
    return false;
  }

  /** The number of members, this one included. */
  get size(): number {
    return this.#peers.size + 1;
  }

  /** Empties the roster; returns the peers that were in it. */
  clear(): MemberInfo[] {
    const peers = [...this.#peers.values()];
    this.#peers.clear();
    this.#leaders.clear();
    this.ready = false;
    return peers;
  }

  /**
   * Returns all members keyed and sorted by id (JavaScript puts integer-like keys first). `leads` is whether the local
   * member leads now. The record has no prototype, so any id is safe.
   */
  nodes(leads: boolean): Record<string, NodeInfo> {
    const own: NodeInfo = { ...this.self, state: leads ? "leader" : "citizen", leader: leads, self: true };
    const others = [...this.#peers.values()].map((peer): NodeInfo => this.#node(peer));
    const all = [own, ...others].sort((one, other) => one.id < other.id ? -1 : 1);
    const nodes: Record<string, NodeInfo> = Object.create(null);
    for (const node of all) nodes[node.id] = node;
    return nodes;
  }

  #node({ id, source, weight, eligible, voter, metadata }: MemberInfo): NodeInfo {
    const leader = this.leaderOf(undefined)?.id === id;
    const state = leader ? "leader" : "citizen";
    return { id, source, weight, state, eligible, voter, leader, self: false, ...(metadata && { metadata }) };
  }
}
