/**
 * Follows a trace of the model on real kernels. The trace only says who acts when. Each message and record is what a
 * kernel has built, and the kernels decide which claims to grant and which writes to refuse.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { given, recordStatusOf, startKernel } from "../../../support/harness/kernel.ts";
import type { Instant, Ticket } from "../../../src/core/input.ts";
import * as lease from "../../../src/core/lease/mod.ts";
import { newRecordStatus } from "../../../src/core/message/blank.ts";
import { type Answer, DEFAULT_ELECTION, type Request } from "../../../src/core/message/message.ts";
import { isSameRecord, type RecordStatus, type WitnessRecord } from "../../../src/core/message/record.ts";
import { BrokenInvariant } from "../../../src/core/util/invariant.ts";
import * as voters from "../../../src/core/voters/mod.ts";
import type { Change, Event, Trace } from "./trace.ts";

/** The model's constants, and its unit of time in ms. */
const PROCESSES = [1, 2, 3, 4, 5];
const TIMEOUT = 3;
const OUTAGE = 5;
const TICK = 1000;
/** Terms are at least the wall clock. The model has none, so this one stays below zero. */
const WALL_BEHIND = 1e9;

const processOf = (id: number): voters.Process => ({ address: `10.0.0.${id}:7000`, boot: String(id) });
const placeOf = (id: number): string => String(id).padStart(16, "0");

interface Member {
  readonly id: number;
  readonly kernel: lease.LeaseState;
  readonly recorded: voters.Recorded;
  life: "running" | "crashed" | "gone";
  readonly terms: number[];
  /** What its effects have told the application. */
  isLeading: boolean;
  deadline: number;
  /** Its newest request, and what is on its way to it. */
  request?: { readonly request: Request; readonly status: RecordStatus };
  readonly answers: Map<number, { readonly answer: Answer; readonly status: RecordStatus }>;
  reply?: { readonly stored: WitnessRecord | null; readonly ticket: Ticket };
}

interface Cluster {
  readonly members: Map<number, Member>;
  at: Instant;
  store: WitnessRecord | null;
}

/** Throws unless the kernels agree with the model, after each step, on who leads and on what the witness holds. */
export function replay({ name, steps }: Trace): void {
  const cluster: Cluster = { members: new Map(), at: { now: 0, wall: -WALL_BEHIND }, store: null };
  steps.forEach(({ now, events, leaders, world: { store } }, index) => {
    cluster.at = { now: now * TICK, wall: now * TICK - WALL_BEHIND };
    for (const { kernel, life } of cluster.members.values()) if (life === "running") lease.advance(kernel, cluster.at);
    for (const event of events) {
      handle(cluster, event);
      settle(cluster);
    }
    settle(cluster);
    const { version = 0, notice = false, stood = 0, floor = 0, sets = [] } = cluster.store ?? {};
    assertEquals(
      { leaders: leadersOf(cluster), version, notice, stood, floor, sets: sets.map(({ number }) => number) },
      {
        leaders: leaders.toSorted(),
        version: store.version,
        notice: store.notice,
        stood: store.stood * TICK,
        floor: store.floor,
        sets: store.sets.map(({ number }) => number),
      },
      `the kernel differs from the model after step ${index} of ${name}: ${JSON.stringify(events)}`,
    );
  });
}

function leadersOf({ members, at }: Cluster): number[] {
  return PROCESSES.filter((id) => {
    const member = members.get(id);
    return member !== undefined && member.life !== "gone" && member.isLeading && at.now < member.deadline;
  });
}

/** Lets each kernel draw its conclusions, and carries out its effects. */
function settle(cluster: Cluster): void {
  for (const member of cluster.members.values()) {
    if (member.life !== "running") continue;
    const { kernel, recorded } = member;
    voters.reviewMoves(recorded);
    lease.reviewVoters(kernel);
    lease.reviewLeases(kernel);
    for (const effect of kernel.context.effects.splice(0)) {
      if (effect.kind === "lead") member.isLeading = effect.leading;
      if (effect.kind === "lease") member.deadline = effect.deadline;
      if (effect.kind !== "witness") continue;
      if (effect.swap !== undefined) swap(cluster, effect.swap.base, effect.swap.next);
      member.reply = { stored: cluster.store, ticket: effect.ticket };
    }
  }
}

/** The witness compares texts. */
function swap(cluster: Cluster, base: WitnessRecord | null, next: WitnessRecord): void {
  const { store } = cluster;
  if (isSameRecord(base, store) && (base?.stood ?? 0) === (store?.stood ?? 0)) cluster.store = next;
}

/** Returns a record as the wire carries it. */
function withoutStood({ stood: _, ...record }: WitnessRecord): WitnessRecord {
  return record;
}

function handle(cluster: Cluster, { tag, value }: Event): void {
  const member = (id: number): Member => cluster.members.get(id)!;
  switch (tag) {
    case "Start":
      return start(cluster, value);
    case "Leave":
      resign(member(value));
      return void lease.leave(member(value).kernel);
    case "Crash":
      return void (member(value).life = "crashed");
    case "Vanish":
      return void (member(value).life = "gone");
    case "Prove":
      return prove(member(value[0]), member(value[1]));
    case "Stand":
      return stand(member(value));
    case "Ask":
      return ask(member(value));
    case "Vote":
      return vote(member(value[0]), member(value[1]));
    case "Count":
      return count(member(value[0]), value[1]);
    case "Resign":
      return resign(member(value));
    case "Release":
      return release(member(value[0]), member(value[1]));
    case "Hear":
      return hear(member(value[0]), member(value[1]));
    case "Read":
      return voters.sendRead(member(value).recorded);
    case "Found":
      return void lease.writeRecord(member(value[0]).kernel, { found: setOf(value[1]) });
    case "Write":
      return write(member(value[0]), value[1]);
    case "Blank":
      return void lease.writeRecord(member(value).kernel, "blank");
    case "Stood":
      return void lease.writeRecord(member(value).kernel, "stood");
    case "Reread":
      return void (member(value).reply = { ...member(value).reply!, stored: cluster.store });
    case "Take":
      return take(member(value));
    case "Erase":
      return void (cluster.store = null);
    default:
      tag satisfies never;
  }
}

function start({ members, at }: Cluster, id: number): void {
  const kernel = startKernel({
    ...processOf(id),
    timeout: TIMEOUT * TICK,
    drift: 0,
    witness: { outage: OUTAGE * TICK, shortOutage: OUTAGE * TICK, founding: "quick", ownPlace: placeOf(id) },
  }, at);
  const recorded = kernel.context.voters.recorded!;
  // In the model a proof names a process, so every member must know every place.
  for (const peer of PROCESSES) {
    if (peer !== id) voters.noteStatus(recorded, processOf(peer).boot, { ...newRecordStatus(), place: placeOf(peer) });
  }
  if ([...members.values()].every(({ life }) => life === "gone")) {
    lease.freeGone(kernel, { ended: [], gone: [...members.keys()].map(placeOf), isAlone: true });
  }
  members.set(id, {
    id,
    kernel,
    recorded,
    life: "running",
    terms: [],
    isLeading: false,
    deadline: 0,
    answers: new Map(),
  });
}

function prove({ kernel }: Member, { id, life }: Member): void {
  const [ended, gone] = life === "gone" ? [[], [placeOf(id)]] : [[placeOf(id)], []];
  lease.freeGone(kernel, { ended, gone, isAlone: false });
}

function statusOf({ kernel }: Member): RecordStatus {
  return { ...recordStatusOf(kernel)!, highestTerm: lease.highestTermOf(kernel) };
}

function takeStatus({ recorded }: Member, peer: number, status: RecordStatus): void {
  voters.noteStatus(recorded, processOf(peer).boot, status);
  voters.raiseFloor(recorded, status.highestTerm);
}

function candidacyOf({ kernel }: Member): lease.Candidacy | undefined {
  return kernel.proposer.candidacies.get(DEFAULT_ELECTION);
}

function stand({ kernel, terms }: Member): void {
  terms.push(lease.beginCandidacy(kernel, DEFAULT_ELECTION, undefined).term);
}

function ask(member: Member): void {
  lease.openRequest(member.kernel, TIMEOUT * TICK);
  const candidacy = candidacyOf(member);
  if (candidacy === undefined) return;
  member.request = { request: lease.requestWith(member.kernel, 0, true, [candidacy]), status: statusOf(member) };
}

function vote(voter: Member, candidate: Member): void {
  const { kernel } = voter;
  const { request, status } = candidate.request!;
  const from = processOf(candidate.id);
  takeStatus(voter, candidate.id, status);
  const claims = lease.supportRequest(given(kernel, from, { kind: "claims", request, witness: status }));
  if (typeof claims !== "object") return;
  const answer = lease.answerWith(kernel, from.boot, claims.map((claim) => lease.vote(kernel, claim)));
  candidate.answers.set(voter.id, { answer, status: statusOf(voter) });
}

function count(member: Member, voter: number): void {
  const sent = member.answers.get(voter);
  if (sent === undefined) return;
  member.answers.delete(voter);
  takeStatus(member, voter, sent.status);
  lease.countReceived(
    given(member.kernel, processOf(voter), { kind: "votes", answer: sent.answer, witness: sent.status }),
  );
}

function resign(member: Member): void {
  const candidacy = candidacyOf(member);
  if (candidacy !== undefined) lease.endCandidacy(member.kernel, candidacy, "requested");
}

function release({ kernel }: Member, peer: Member): void {
  const term = peer.terms.findLast((each) => lease.hasEnded(peer.kernel, DEFAULT_ELECTION, each))!;
  const released = { election: DEFAULT_ELECTION, term, successor: undefined, unanswered: false };
  lease.freeReleased(given(kernel, processOf(peer.id), lease.releaseWith(peer.kernel, 0, [released])), 0);
}

function hear(member: Member, peer: Member): void {
  const { kernel, recorded } = member;
  if (peer.recorded.record !== undefined) voters.takeFromPeer(recorded, withoutStood(peer.recorded.record));
  takeStatus(member, peer.id, statusOf(peer));
  if (!peer.kernel.hasLeft) return;
  voters.noteLeave(kernel.context.voters, processOf(peer.id), false);
  lease.freeLeaver(kernel, processOf(peer.id));
}

function setOf({ voters, timeout, outage }: Change): voters.NewSet {
  return { voters: voters.map(processOf), timeout: timeout * TICK, outage: outage * TICK };
}

function write({ kernel, recorded }: Member, change: Change): void {
  const { drop, notice, renews } = change;
  const keep = recorded.base!.sets.filter(({ number }) => !drop.includes(number));
  try {
    lease.writeRecord(kernel, { keep, append: change.voters.length > 0 ? setOf(change) : undefined, notice, renews });
  } catch (error) {
    // The model also tries writes that break a rule. A wrong refusal shows in what the witness holds.
    if (!(error instanceof BrokenInvariant)) throw error;
  }
}

function take(member: Member): void {
  const { stored, ticket } = member.reply!;
  voters.takeFromWitness(member.recorded, stored, ticket);
}
