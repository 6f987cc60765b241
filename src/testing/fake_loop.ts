/**
 * The stand-in for the worker of a `FakeDemocracy`. A real member sends commands to a loop in a worker, which runs the
 * elections and sends back reports. This loop takes the same commands and sends the same reports, but the test decides
 * who leads. The member's code on the application's side is the real code.
 *
 * @module
 */

import { isDeepStrictEqual } from "node:util";
import type { Clock } from "../base/clock.ts";
import type { LeaderInfo, MemberInfo, ResignReason } from "../core/effect.ts";
import { leaseLength } from "../core/lease/mod.ts";
import { DEFAULT_ELECTION } from "../core/message/message.ts";
import { metadataField } from "../core/message/metadata.ts";
import { ClosedError, describe } from "../base/errors.ts";
import { quorumOf } from "../core/voters/mod.ts";
import { Backlog } from "../ipc/backlog.ts";
import { LeaseView, SharedLeases } from "../ipc/lease_view.ts";
import { NO_CONTACT, type VoterInfo, type WitnessInfo } from "../ipc/quorum.ts";
import type { Settings, SettingsUpdate } from "../ipc/settings.ts";
import type { Port } from "../ipc/port.ts";
import type { EncodedMessage, LoopCommand, LoopReport } from "../ipc/protocol.ts";
import { randomBoot } from "../ipc/random_boot.ts";
import type { Told } from "../worker/announcer.ts";
import { announceFake } from "./fake_broadcast.ts";

/** A clock on which time stands still and timers never fire, so a lease never expires and no timer outlives a test. */
export const STOPPED_CLOCK: Clock = { now: () => 0, wall: () => 0, after: () => () => {}, jitter: () => 0 };

/** The name of an election; `undefined` is the default one. */
type Name = string | undefined;
type Command<Type> = Extract<LoopCommand, { type: Type }>;

/** The cluster as one fake member sees it. */
export class FakeLoop {
  /** The messages that the application has sent or published. */
  readonly sent: EncodedMessage[] = [];
  readonly #port: Port<LoopReport, LoopCommand>;
  readonly #settings: Settings;
  readonly #lease: { slot: number; generation: number; deadline: number; wallDeadline: number };
  readonly #leases: SharedLeases;
  readonly #views = new Map<Name, LeaseView>();
  readonly #leaders = new Map<Name, LeaderInfo>();
  readonly #peers = new Map<string, MemberInfo>();
  readonly #channels: Set<string>;
  readonly #outgoing: Backlog;
  #self: MemberInfo;
  #witness: WitnessInfo | undefined;
  #lastToken = 0;
  #isClosed = false;

  constructor({ settings, view, leases, outgoing }: Command<"start">, port: Port<LoopReport, LoopCommand>) {
    this.#outgoing = new Backlog("outgoing", outgoing);
    this.#port = port;
    this.#settings = settings;
    const { id, advertise: source, weight, eligible, metadata } = settings;
    this.#self = { id, boot: randomBoot(), source, weight, eligible, voter: true, ...metadataField(metadata) };
    this.#channels = new Set(settings.channels);
    this.#lease = { slot: 0, generation: 1, deadline: settings.timeout, wallDeadline: Infinity };
    this.#leases = new SharedLeases(leases);
    this.#leases.publish(this.#lease);
    this.#views.set(undefined, new LeaseView(this.#leases, view));
    port.post({ type: "ready", address: source });
    if (settings.witness !== undefined) {
      // Use the real time and not the stopped clock, because applications compare these times with `Date.now()`.
      const lastContact = Date.now();
      const lastsUntil = lastContact + Math.round(leaseLength(settings.witness.outage, settings.drift));
      this.#witness = { ...NO_CONTACT, lastContact, lastsUntil, version: 1, outage: settings.witness.outage };
      // A member with a witness does not regard itself as a voter until its loop reports that it is one.
      this.#tell({ kind: "updated", member: this.#self });
    }
    port.post({ type: "readiness", ready: true });
    this.#reportQuorum();
  }

  /** Executes a command from the application. Commands that make no sense without a real cluster are ignored. */
  obey(command: LoopCommand): void {
    switch (command.type) {
      case "resign":
        return this.#resign(command);
      case "enter":
        this.#views.set(command.election, new LeaseView(this.#leases, command.view));
        return;
      case "withdraw":
        this.#giveUp(command.election, "requested");
        this.#views.delete(command.election);
        return this.#port.post({ type: "done", request: command.request });
      case "update":
        this.#self = this.#updated(this.#self, command);
        this.#reportQuorum();
        return this.#port.post({ type: "done", request: command.request });
      case "step-down":
        this.#isClosed = true;
        for (const election of this.#views.keys()) {
          if (!command.keep?.includes(election ?? DEFAULT_ELECTION)) this.#giveUp(election, "closed");
        }
        return;
      case "send":
        this.#outgoing.taken(command);
        this.sent.push(command);
        return;
      case "subscribe":
        this.#channels.add(command.channel);
        return;
      case "unsubscribe":
        this.#channels.delete(command.channel);
        return;
      case "close":
        this.#isClosed = true;
        for (const election of this.#views.keys()) this.#giveUp(election, "closed");
        return this.#port.post({ type: "closed" });
    }
  }

  /** Throws a ClosedError after `close()`. */
  checkOpen(action: string): void {
    if (this.#isClosed) throw new ClosedError(`Cannot ${action}: ${this.#self.id} was closed`);
  }

  /** Makes a member the leader, and returns its token. */
  elect(election: Name, id: string): number {
    const refusal = this.#whyNotElectable(election, id);
    if (refusal !== undefined) throw new RangeError(`Cannot elect ${describe(id)}: ${refusal}`);
    const current = this.#leaders.get(election);
    if (current?.id === id) return current.token;
    this.#giveUp(election, "lease-expired");
    const token = ++this.#lastToken;
    const { source, metadata } = this.#peers.get(id) ?? this.#self;
    const leader = { id, source, token, ...(metadata && { metadata }) };
    this.#leaders.set(election, leader);
    if (id === this.#self.id) {
      this.#views.get(election)?.publish({ ...this.#lease, leading: true, term: token });
      this.#tell({ kind: "elected", id, token, election });
    }
    this.#tell({ kind: "leader", leader, election });
    return token;
  }

  /**
   * Elects this member if the election has no leader, provided that the member is an eligible candidate in it and has
   * not closed.
   */
  fill(election: string): void {
    const { id } = this.#self;
    if (this.#isClosed || this.#leaders.has(election) || this.#whyNotElectable(election, id) !== undefined) return;
    this.elect(election, id);
  }

  /** Leaves an election without a leader. */
  vacate(election: Name, reason: ResignReason): void {
    const leader = this.#leaders.get(election);
    if (leader === undefined) return;
    const { id, token } = leader;
    this.#leaders.delete(election);
    if (id === this.#self.id) {
      this.#views.get(election)?.publish({ ...this.#lease, leading: false, term: token });
      this.#tell({ kind: "resigned", id, token, reason, election });
    }
    this.#tell({ kind: "leader", leader: undefined, election });
  }

  add(member: MemberInfo): void {
    if (member.id === this.#self.id || this.#peers.has(member.id)) {
      throw new RangeError(`Cannot add the peer ${describe(member.id)}: a member has that id already`);
    }
    this.#peers.set(member.id, member);
    this.#tell({ kind: "added", member });
    this.#reportQuorum();
  }

  update(id: string, changes: SettingsUpdate): void {
    this.#peers.set(id, this.#updated(this.#peer("update", id), changes));
    if (changes.eligible === false) this.#depose(id);
    this.#reportQuorum();
  }

  remove(id: string): void {
    const member = this.#peer("remove", id);
    this.#peers.delete(id);
    this.#depose(id);
    this.#tell({ kind: "removed", member });
    this.#reportQuorum();
  }

  updateWitness(changes: Partial<WitnessInfo>): void {
    if (this.#witness === undefined) throw new TypeError('Cannot update the witness: the option "witness" is not set');
    this.#witness = { ...this.#witness, ...changes };
    this.#reportQuorum();
  }

  deliver(id: string, message: EncodedMessage): void {
    const from = this.#peer("receive from", id);
    if (!message.channel || this.#channels.has(message.name)) this.#port.post({ type: "message", from, ...message });
  }

  #tell(event: Told): void {
    this.#port.post(announceFake(this.#settings, event, this.#leaders.get(undefined)?.token ?? null));
  }

  /** Returns the peer with that id, or throws a RangeError. */
  #peer(action: string, id: string): MemberInfo {
    const peer = this.#peers.get(id);
    if (peer === undefined) throw new RangeError(`Cannot ${action} ${describe(id)}: no such peer was added`);
    return peer;
  }

  /** Returns the member with the changes applied, and reports `updated` if anything has changed. */
  #updated(before: MemberInfo, changes: SettingsUpdate): MemberInfo {
    const { metadata: old, ...rest } = before;
    const { weight = before.weight, eligible = before.eligible, metadata = JSON.stringify(old) } = changes;
    const member = { ...rest, weight, eligible, ...metadataField(metadata) };
    if (!isDeepStrictEqual(member, before)) this.#tell({ kind: "updated", member });
    return member;
  }

  #depose(id: string): void {
    for (const [election, leader] of this.#leaders) if (leader.id === id) this.vacate(election, "requested");
  }

  #whyNotElectable(election: Name, id: string): string | undefined {
    const member = id === this.#self.id ? this.#self : this.#peers.get(id);
    if (member === undefined) return "no such peer was added";
    if (!member.eligible) return "it is not eligible";
    if (member === this.#self && !this.#views.has(election)) return `it is not a candidate in ${describe(election)}`;
    return undefined;
  }

  #leads(election: Name): boolean {
    return this.#leaders.get(election)?.id === this.#self.id;
  }

  #giveUp(election: Name, reason: ResignReason): void {
    if (this.#leads(election)) this.vacate(election, reason);
  }

  #resign({ request, election, to, isCheck, reason = "requested" }: Command<"resign">): void {
    if (!this.#leads(election)) return this.#port.post({ type: "done", request });
    if (to === this.#self.id) return this.#port.post({ type: "done", request, refusal: "it is this member" });
    const refusal = to === undefined ? undefined : this.#whyNotElectable(election, to);
    if (refusal === undefined && !isCheck) {
      this.vacate(election, reason);
      if (to !== undefined) this.elect(election, to);
    }
    this.#port.post({ type: "done", request, refusal });
  }

  #reportQuorum(): void {
    const members = [this.#self, ...this.#peers.values()];
    const voters = members.filter(({ voter }) => voter).map(({ id, source }): VoterInfo => (
      { id, source, self: id === this.#self.id, state: "votes", since: 0, until: null, reason: null }
    ));
    const size = voters.length;
    const candidates = members.filter(({ eligible }) => eligible).length;
    const needed = quorumOf("majority", size);
    const quorum = { needed, reachable: size, voters, isQuorum: true, size, candidates, witness: this.#witness };
    this.#port.post({ type: "quorum", quorum });
  }
}
