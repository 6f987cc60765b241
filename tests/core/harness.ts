/**
 * Runs the core in virtual time. `Solo` is one real member among puppets, which are peers scripted by the test.
 *
 * @module
 */

import { type View, Views } from "../../support/harness/views.ts";
import { keepMessage, keepStatus } from "../../support/harness/keep.ts";
import { takeStep } from "../../support/harness/examine/examine.ts";
import { createMember, leaderOf, type MemberState, peersOf, step, wakeAt } from "../../src/core/step.ts";
import type { Effect } from "../../src/core/effect.ts";
import type { InputEvent, MemberConfig } from "../../src/core/input.ts";
import {
  type Ack,
  type Answer,
  DEFAULT_ELECTION,
  type Message,
  type Ping,
  type Refusal,
  type Request,
  type Rumor,
  type Status,
  type TermId,
} from "../../src/core/message/message.ts";

export const INTERVAL = 100;
export const TIMEOUT = 500;
export const DRIFT = 0.01;
export const LEASE = TIMEOUT * (1 - DRIFT);
/** The wall clock when the monotonic clock reads 0. */
export const EPOCH = 1_750_000_000_000;

export type Send = Extract<Effect, { kind: "send" }>;

export function bootOf(n: number): string {
  return n.toString(16).padStart(16, "0");
}

export function addressOf(n: number): string {
  return `10.0.0.${n}:7000`;
}

export function configOf(n: number, overrides: Partial<MemberConfig> = {}): MemberConfig {
  return {
    id: `m${n}`,
    boot: bootOf(n),
    address: addressOf(n),
    weight: 0,
    eligible: true,
    preemptAfter: undefined,
    interval: INTERVAL,
    timeout: TIMEOUT,
    drift: DRIFT,
    quorum: "majority",
    sealed: false,
    rumorBytes: 700,
    seed: n,
    // Start fast by default. Tests of quarantine and restarts override this.
    quarantine: "until-idle",
    nonceSeed: Array.from({ length: 12 }, (_, word) => Math.imul(n * 12 + word + 1, 0x9e3779b1) >>> 0),
    ...overrides,
  };
}

/** A peer scripted by the test. */
export interface Puppet {
  /** The beat of its last status. */
  beat: number;
  /** The sequence number of its last request or release. */
  sequence: number;
  incarnation: number;
  id: string;
  boot: string;
  address: string;
  weight: number;
  eligible: boolean;
  idle: boolean;
  voting: boolean;
  highestTerm: number;
  list: number;
  leading: Status["leading"];
  /** Whether it acks every ping immediately. */
  answers: boolean;
  /** Whether it supports every candidate and grants every claim that it acks. */
  grants: boolean;
  /** The epoch of its promises. */
  epoch: number;
}

export function puppetOf(n: number, overrides: Partial<Puppet> = {}): Puppet {
  return {
    beat: 0,
    sequence: 0,
    incarnation: 1,
    id: `m${n}`,
    boot: bootOf(n),
    address: addressOf(n),
    weight: 0,
    eligible: true,
    idle: true,
    voting: true,
    highestTerm: 0,
    leading: undefined,
    list: 0,
    answers: true,
    grants: false,
    epoch: 1,
    ...overrides,
  };
}

/** Returns the puppet's current status and advances its beat. */
export function statusOf(puppet: Puppet): Status {
  return keepStatus({ ...puppet, beat: ++puppet.beat, hasMetadata: false });
}

/**
 * A claim in the default election. `lease` is the duration the candidate relies on, in ms. `sequence` distinguishes
 * claims from the same member.
 */
export interface Claimed {
  readonly term: number;
  readonly sequence: number;
  readonly succeeds: TermId | undefined;
  readonly lease: number;
}

export function claimOf(term: number, sequence = 1, succeeds?: TermId): Claimed {
  return { term, sequence, succeeds, lease: TIMEOUT };
}

/** Builds the puppet's next request with one claim. The claim is marked `inOffice` if the puppet leads in that term. */
export function requestOf(puppet: Puppet, { term, succeeds, lease }: Claimed): Request {
  const inOffice = puppet.leading?.term === term;
  const claims = [{ election: DEFAULT_ELECTION, term, succeeds, inOffice }];
  return { sequence: ++puppet.sequence, part: 0, lease, urgent: true, claims };
}

/**
 * Returns a ping's claimed term and request sequence number, or undefined if it has no request. The term is 0 if all
 * claims are already granted.
 */
export function claimIn(
  { request }: Ping,
): { term: number; sequence: number; succeeds: TermId | undefined } | undefined {
  if (request === undefined) return undefined;
  const [claim] = request.claims;
  return { term: claim?.term ?? 0, sequence: request.sequence, succeeds: claim?.succeeds };
}

export function kinds(effects: readonly Effect[]): string[] {
  return effects.map(({ kind }) => kind);
}

export function ofKind<K extends Effect["kind"]>(effects: readonly Effect[], kind: K): Extract<Effect, { kind: K }>[] {
  return effects.filter((effect): effect is Extract<Effect, { kind: K }> => effect.kind === kind);
}

export function messages<K extends Message["kind"]>(
  effects: readonly Effect[],
  kind: K,
): (Omit<Send, "message"> & { readonly message: Extract<Message, { kind: K }> })[] {
  return ofKind(effects, "send").flatMap(({ message, ...rest }) => {
    return message.kind === kind ? [{ ...rest, message: message as Extract<Message, { kind: K }> }] : [];
  });
}

/** Copies an event, because the input message is overwritten after the step. */
export function keepEvent(event: InputEvent): InputEvent {
  return event.kind === "packet" ? { ...event, message: keepMessage(event.message) } : event;
}

/** One real member, `m1` at 10.0.0.1:7000, among puppets. */
export class Solo {
  readonly state: MemberState;
  readonly config: MemberConfig;
  readonly puppets: Puppet[];
  readonly log: Effect[] = [];
  now = 0;
  /** Offset of the wall clock from `EPOCH + now`, in ms. */
  skew = 0;
  #nonce = 1_000_000;
  /** The cookies that this member has issued to puppets, by boot and address. */
  readonly #shown = new Map<string, string>();

  constructor(
    puppets: readonly Puppet[],
    { clusterSize, voters, ...overrides }: Partial<MemberConfig> & {
      clusterSize?: number;
      voters?: readonly Puppet[];
    } = {},
  ) {
    this.puppets = [...puppets];
    this.config = configOf(1, overrides);
    this.state = createMember(this.config, { now: 0, wall: EPOCH });
    const named = (voters ?? puppets).map(({ address }) => address);
    this.input({ kind: "peers", addresses: named, clusterSize: clusterSize ?? named.length + 1 });
  }

  get wall(): number {
    return EPOCH + this.now + this.skew;
  }

  /** Applies one input at the current time. Puppets with `answers` set reply immediately. */
  input(event: InputEvent): Effect[] {
    const effects = takeStep(step, this.state, { ...keepEvent(event), now: this.now, wall: this.wall });
    this.log.push(...effects);
    const answers = ofKind(effects, "send").flatMap((send) => this.#answer(send));
    return [...effects, ...answers];
  }

  /** Advances time and runs every tick that falls due. */
  advance(ms: number): Effect[] {
    const until = this.now + ms;
    const effects: Effect[] = [];
    for (let ticks = 0; wakeAt(this.state) <= until; ticks++) {
      if (ticks > 100_000) throw new Error(`endless ticks at ${this.now}`);
      this.now = Math.max(this.now, wakeAt(this.state));
      effects.push(...this.input({ kind: "tick" }));
    }
    this.now = until;
    return effects;
  }

  /** Advances time without running the member. */
  pause(ms: number): void {
    this.now += ms;
  }

  /**
   * Delivers a puppet's message with the cookie it was issued, or with no cookie if it comes from another address. `to`
   * overrides the cookie.
   */
  packet(puppet: Puppet, message: Message, where: { to?: string; source?: string } = {}): Effect[] {
    const { source = puppet.address, to = source === puppet.address ? this.config.boot : "" } = where;
    const cookie = to === this.config.boot ? this.#shown.get(puppet.boot + puppet.address) ?? "" : to;
    const effects = this.input({ kind: "packet", source, from: puppet.boot, cookie, message });
    for (const { address, message: { cookie } } of messages(effects, "ack")) {
      if (address === puppet.address && cookie !== "") this.#shown.set(puppet.boot + puppet.address, cookie);
    }
    return effects;
  }

  /** Sends two pings in a row. The member takes the quick repeat as a sign of a lost reply and answers it. */
  ask(puppet: Puppet, where: { to?: string; source?: string } = {}): Effect[] {
    return [...this.ping(puppet, undefined, where), ...this.ping(puppet, undefined, where)];
  }

  /** Sends a ping. `hears` is whether the puppet hears this member. */
  ping(puppet: Puppet, claim?: Claimed, where: { to?: string; source?: string } = {}, hears = true): Effect[] {
    const [nonce, status] = [++this.#nonce, statusOf(puppet)];
    const request = claim && requestOf(puppet, claim);
    const rest = { request, answer: undefined, gossip: undefined, voters: undefined };
    const message: Ping = { kind: "ping", nonce, hears, status, ...rest };
    return this.packet(puppet, message, where);
  }

  /** Sends an ack. A puppet uses its boot as its cookie, and includes it if the member has not presented it. */
  ack(
    puppet: Puppet,
    nonce: number,
    answer?: Answer,
    { cookie = "", ...where }: { to?: string; source?: string; cookie?: string } = {},
  ): Effect[] {
    const message: Ack = {
      kind: "ack",
      metadata: undefined,
      nonce,
      cookie,
      status: statusOf(puppet),
      answer,
      gossip: undefined,
      voters: undefined,
    };
    return this.packet(puppet, message, where);
  }

  /** Completes the hello and cookie handshake, so the member considers the puppet alive. */
  introduce(puppet: Puppet): Effect[] {
    const hello = this.ping(puppet, undefined, { to: "" });
    const isTold = messages(hello, "ack").some(({ message: { cookie } }) => cookie !== "");
    return isTold ? [...hello, ...this.ack(puppet, 0, undefined, { cookie: puppet.boot })] : hello;
  }

  /** Sends a claim and returns the member's reply: "granted", the refusal, or undefined if there is none. */
  claim(puppet: Puppet, claim: Claimed): string | undefined {
    return voteIn(this.ping(puppet, claim), claim);
  }

  /** Makes the puppet report that it also suspects the other puppet. */
  accuse(puppet: Puppet, { address, boot, incarnation }: Puppet): Effect[] {
    return this.tell(puppet, { kind: "suspect", address, boot, incarnation, by: puppet.boot });
  }

  /** Sends a ping that carries rumors. */
  tell(puppet: Puppet, ...rumors: readonly Rumor[]): Effect[] {
    const gossip = { leaderHint: undefined, rumors };
    return this.packet(puppet, {
      kind: "ping",
      nonce: ++this.#nonce,
      hears: true,
      status: statusOf(puppet),
      request: undefined,
      answer: undefined,
      gossip,
      voters: undefined,
    });
  }

  release(
    puppet: Puppet,
    term: number,
    successor?: string,
    { unanswered = false, ...where }: { source?: string; unanswered?: boolean } = {},
  ): Effect[] {
    return this.packet(puppet, {
      kind: "release",
      nonce: ++this.#nonce,
      sequence: ++puppet.sequence,
      terms: [{ election: DEFAULT_ELECTION, term, successor, unanswered }],
    }, where);
  }

  leave(puppet: Puppet, { idle = false, ...where }: { source?: string; idle?: boolean } = {}): Effect[] {
    return this.packet(puppet, { kind: "leave", nonce: ++this.#nonce, idle }, where);
  }

  get ids(): string[] {
    return peersOf(this.state).map(({ id }) => id).sort();
  }

  get leader(): string | undefined {
    return leaderOf(this.state)?.id;
  }

  /** Whether the member currently leads, according to its latest view. */
  get leads(): boolean {
    const view = viewsIn(this.log).at(-1);
    return view !== undefined && this.now < view.deadline && this.wall < view.wallDeadline;
  }

  #answer(send: Send): Effect[] {
    if (send.message.kind !== "ping") return [];
    const puppet = this.puppets.find(({ address, answers }) => answers && address === send.address);
    if (puppet === undefined) return [];
    const { nonce, request } = send.message;
    const granted = request !== undefined && puppet.grants && send.cookie === puppet.boot;
    return this.ack(puppet, nonce, granted ? grantOf(puppet, request) : undefined, {
      cookie: send.cookie === puppet.boot ? "" : puppet.boot,
    });
  }
}

/** Builds an answer that supports the candidate and grants all its claims. */
function grantOf({ epoch }: Puppet, { sequence, claims }: Request): Answer {
  const votes = claims.map(({ election, term }) => ({ election, term, refusal: undefined, limit: 0 }));
  return { sequence, epoch, votes };
}

/** Builds a voter's answer that grants or refuses the given claim. */
export function voteFor({ term, sequence }: { term: number; sequence: number }, refusal?: Refusal, limit = 0): Answer {
  return { sequence, epoch: 1, votes: [{ election: DEFAULT_ELECTION, term, refusal, limit }] };
}

/** The answer to `claim` among the effects. */
export function voteIn(effects: readonly Effect[], claim: Claimed): string | undefined {
  const votes = messages(effects, "ack").flatMap(({ message: { answer } }) => answer?.votes ?? []);
  const vote = votes.find(({ term }) => term === claim.term);
  return vote === undefined ? undefined : vote.refusal ?? "granted";
}

/** Returns the default election's view after each of the effects in `part` of the log that changes it. */
export function viewsIn(log: readonly Effect[], part: readonly Effect[] = log): View[] {
  const [views, wanted] = [new Views(), new Set(part)];
  return log.flatMap((effect) => {
    views.take(effect);
    const isRenewal = effect.kind === "lease" && effect.slot === 0 && views.of().leading;
    return wanted.has(effect) && (isRenewal || (effect.kind === "lead" && effect.election === undefined))
      ? [views.of()]
      : [];
  });
}

/** Returns the number of current voters, and of all that still count. */
export function sizesOf({ context: { voters: { set } } }: MemberState): { named: number; all: number } {
  return { named: set.current.size, all: (set.outgoing[0] ?? set.current).size };
}
