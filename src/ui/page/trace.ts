/**
 * Reconstructs the state of the cluster at any time from a list of changes. A `Trace` is the whole history, a `Track`
 * is the history of one member, and a `Scene` is the state at one instant. Times are in ms.
 *
 * @module
 */

import type { Change, Phase } from "./change.ts";
import { MAX_ENDED, Pruner } from "./pruner.ts";

/** A period in which a member considered itself leader. */
export interface Belief {
  readonly token: number;
  readonly from: number;
  /** The end time, or undefined while it continues. */
  to: number | undefined;
  /** The lease deadline, or null if unknown. */
  until: number | null;
  /** Whether it may have begun before `from`. */
  readonly isUndated?: boolean;
}

/** A value that takes effect at a given time. */
export interface Step<Value> {
  readonly at: number;
  readonly value: Value;
}

/** One member's history. */
export interface Track {
  readonly id: string;
  weight: number;
  source: string;
  eligible: boolean;
  /** The member's metadata, as JSON. */
  metadata?: string;
  /** Whether the demo has cut the member off from the rest of the cluster. */
  apart: boolean;
  /** Whether the member has gone, and has said so itself. */
  hasLeft?: boolean;
  readonly beliefs: Belief[];
  /** The member's lease deadline after each renewal, or null where the deadline is unknown. */
  readonly leases: Step<number | null>[];
  readonly phases: Step<Phase>[];
  readonly follows: Step<string | null>[];
  /** The member's explanations of why nobody leads. The value is null while it knows a leader. */
  readonly reasons: Step<string | null>[];
  /** The time of its last heartbeat. */
  beat: number;
}

/** A named election's leader and when it became known. */
export interface NamedLead {
  readonly name: string;
  readonly leader: string | null;
  readonly token: number | null;
  /** Whether the election has no candidates any more, in which case a missing leader is not a fault. */
  readonly isIdle?: boolean;
  /** Whether the time of the change is unknown, so that `at` serves only to sort. */
  readonly isUndated?: boolean;
  readonly at: number;
}

/** A line of the log. */
export type Note = Extract<Change, { kind: "note" }>;

/** A report on the witness. */
export type WitnessReport = Extract<Change, { kind: "witness" }>;

/** A directed link that drops datagrams. */
export interface Cut {
  readonly from: string;
  readonly to: string;
}

/** One member at one time. */
export interface SceneMember {
  readonly track: Track;
  readonly phase: Phase;
  /** Its current leadership, if any. */
  readonly belief: Belief | undefined;
  /** The remaining lease time in ms, or undefined if it does not lead or the time is unknown. */
  readonly remaining: number | undefined;
  /**
   * The id of the leader that the member recognizes. Null if it knows no leader, and undefined if nothing is recorded.
   */
  readonly follows: string | null | undefined;
  /** The time of its last recorded heartbeat or lease renewal. */
  readonly sign: number;
}

/** The cluster at one time. */
export interface Scene {
  readonly at: number;
  /** Sorted by id. */
  readonly members: readonly SceneMember[];
  readonly cuts: readonly Cut[];
  /** Members that consider themselves leader, highest token first. */
  readonly leaders: readonly SceneMember[];
  readonly leader: SceneMember | undefined;
  /** When the leaderless period began, or undefined while there is a leader. */
  readonly vacantSince: number | undefined;
  /** Whether the leaderless period may have begun before `vacantSince`, unseen by the observer. */
  readonly isVacancyUndated: boolean;
}

/**
 * How long a member that has gone is still shown in a scene and on the timeline, in ms. It must disappear in the end,
 * because a member that was replaced by one with another id never returns.
 */
const LINGER = { scene: 10_000, timeline: 600_000 } as const;

/** Retention limits. The oldest entries are evicted first. */
const KEPT = { steps: 20_000, beliefs: 5_000, notes: 20_000, links: 20_000 } as const;

/** The accumulated history of a cluster. */
export class Trace {
  readonly tracks = new Map<string, Track>();
  readonly notes: Note[] = [];
  /** The latest state of each named election, by name. */
  readonly elections = new Map<string, NamedLead>();
  /** How many changes `elections` has had, by which its table knows when to redraw. */
  electionChanges = 0;
  /** The latest report on the witness, if the cluster has one. */
  witness: WitnessReport | undefined;
  /** The time of the first change. */
  begin = Infinity;
  readonly #links: Extract<Change, { kind: "link" }>[] = [];
  readonly #memberPruner = new Pruner(this.tracks, MAX_ENDED.members);
  readonly #electionPruner = new Pruner(this.elections, MAX_ENDED.elections);
  readonly #observer: string | null;

  /** `observer` is the member whose view this is, or null for a global view. */
  constructor(observer: string | null = null) {
    this.#observer = observer;
  }

  /** Applies the next change in chronological order. */
  apply(change: Change): void {
    this.begin = Math.min(this.begin, change.at);
    if (change.kind === "election") return this.#elect(change);
    if (change.kind === "note") return keep(this.notes, change, KEPT.notes);
    if (change.kind === "link") return keep(this.#links, change, KEPT.links);
    if (change.kind === "witness") {
      this.witness = change;
      return;
    }
    const track = this.#track(change.id);
    switch (change.kind) {
      case "member":
        track.weight = change.weight;
        track.source = change.source;
        track.eligible = change.eligible;
        track.metadata = change.metadata;
        return;
      case "phase":
        track.hasLeft = change.hasLeft;
        this.#memberPruner.note(track.id, change.phase === "gone");
        if (change.phase === "down" || change.phase === "gone") end(track, change.at);
        return keep(track.phases, { at: change.at, value: change.phase }, KEPT.steps);
      case "lead":
        return lead(track, change);
      case "yield":
        return end(track, change.at);
      case "why":
        return keep(track.reasons, { at: change.at, value: change.text }, KEPT.steps);
      case "follow":
        return keep(track.follows, { at: change.at, value: change.leader }, KEPT.steps);
      case "apart":
        track.apart = change.apart;
        return;
      case "beat":
        track.beat = change.at;
    }
  }

  /** Returns the members at time `at`, sorted by id. */
  members(at: number, linger: number = LINGER.timeline): Track[] {
    const here = [...this.tracks.values()].filter(({ phases }) => {
      const phase = stepAt(phases, at);
      return phase?.value !== "gone" || at - phase.at < linger;
    });
    return here.sort((one, other) => one.id.localeCompare(other.id, "en", { numeric: true }));
  }

  /** Returns the state at time `at`. */
  sceneAt(at: number): Scene {
    const members = this.members(at, LINGER.scene).map((track) => memberAt(track, at));
    const leaders = members.filter(({ belief }) => belief !== undefined);
    leaders.sort((one, other) => (other.belief?.token ?? 0) - (one.belief?.token ?? 0));
    const [leader] = leaders;
    const seenSince = this.#seenSince(at);
    const vacantSince = leader ? undefined : Math.max(seenSince, this.#vacantSince(at));
    const isVacancyUndated = vacantSince === seenSince;
    return { at, members, cuts: this.#cutsAt(at), leaders, leader, vacantSince, isVacancyUndated };
  }

  /** Returns since when the observer has run without a freeze. */
  #seenSince(at: number): number {
    const track = this.#observer === null ? undefined : this.tracks.get(this.#observer);
    return stepAt(track?.phases ?? [], at)?.at ?? -Infinity;
  }

  #elect({ id: name, leader, token, isIdle, isUndated, at }: Extract<Change, { kind: "election" }>): void {
    this.electionChanges++;
    this.elections.set(name, { name, leader, token, isIdle, isUndated, at });
    this.#electionPruner.note(name, isIdle === true);
  }

  #track(id: string): Track {
    let track = this.tracks.get(id);
    if (track === undefined) {
      track = {
        id,
        weight: 0,
        source: "",
        eligible: true,
        apart: false,
        beat: -Infinity,
        beliefs: [],
        leases: [],
        phases: [],
        follows: [],
        reasons: [],
      };
      this.tracks.set(id, track);
      // Until a phase says that the member is present, it may be one that was forgotten after it had gone.
      this.#memberPruner.note(id, true);
    }
    return track;
  }

  #cutsAt(at: number): Cut[] {
    const cuts = new Map<string, Cut>();
    for (const { at: changed, id, to, cut } of this.#links) {
      if (changed > at) break;
      const key = JSON.stringify([id, to]);
      if (cut) cuts.set(key, { from: id, to });
      else cuts.delete(key);
    }
    return [...cuts.values()];
  }

  #vacantSince(at: number): number {
    let since = this.begin;
    for (const { beliefs } of this.tracks.values()) {
      for (const belief of beliefs) {
        if (belief.from <= at) since = Math.max(since, Math.min(endOf(belief, at), at));
      }
    }
    return since;
  }
}

function keep<Value>(list: Value[], value: Value, most: number): void {
  list.push(value);
  // Evict a tenth at once, because removing one leading element costs as much as removing many.
  if (list.length > most) list.splice(0, most / 10);
}

function lead(track: Track, { at, token, from, until, isUndated }: Extract<Change, { kind: "lead" }>): void {
  const last = track.beliefs.at(-1);
  keep(track.leases, { at, value: until }, KEPT.steps);
  if (last !== undefined && last.token === token && last.from === from) {
    last.until = until;
    last.to = undefined;
    return;
  }
  end(track, from);
  keep(track.beliefs, { token, from, to: undefined, until, ...(isUndated && { isUndated }) }, KEPT.beliefs);
}

function end({ beliefs }: Track, at: number): void {
  const last = beliefs.at(-1);
  if (last !== undefined && last.to === undefined) last.to = Math.max(last.from, Math.min(at, last.until ?? at));
}

/**
 * Returns when a leadership ended. If no end is recorded, returns its lease deadline or `now`, whichever is earlier.
 */
export function endOf({ to, until }: Belief, now: number): number {
  return to ?? Math.min(until ?? now, now);
}

/** Returns the members' distinct explanations for a missing leader. */
export function reasonsAt(members: readonly SceneMember[], at: number): string[] {
  const texts = members.map(({ track }) => stepAt(track.reasons, at)?.value ?? "");
  return [...new Set(texts)].filter((text) => text !== "");
}

/** Returns the last step at or before `at`. The steps must be in chronological order. */
export function stepAt<Value>(steps: readonly Step<Value>[], at: number): Step<Value> | undefined {
  let low = 0;
  let high = steps.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const step = steps[middle];
    if (step !== undefined && step.at <= at) low = middle + 1;
    else high = middle;
  }
  return steps[low - 1];
}

function memberAt(track: Track, at: number): SceneMember {
  const belief = track.beliefs.findLast(({ from }) => from <= at);
  const holds = belief !== undefined && at < (belief.to ?? belief.until ?? Infinity);
  const lease = stepAt(track.leases, at);
  const until = holds ? lease?.value ?? undefined : undefined;
  return {
    track,
    phase: stepAt(track.phases, at)?.value ?? "up",
    belief: holds ? belief : undefined,
    remaining: until === undefined ? undefined : Math.max(0, until - at),
    follows: stepAt(track.follows, at)?.value,
    sign: Math.max(track.beat <= at ? track.beat : -Infinity, lease?.at ?? -Infinity),
  };
}
