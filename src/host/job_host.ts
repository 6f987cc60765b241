/**
 * The seam through which `@polis/democracy/jobs` uses a member.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { traitsOf } from "../options/store_traits.ts";
import type { Options } from "../options/options.ts";
import type { Settings } from "../options/settings.ts";
import { decodeValue, encodeValue } from "../wire/value.ts";
import type { Runs } from "./election_handle.ts";
import type { EventSink } from "./events/events.ts";
import type { LocalMember } from "./local_member.ts";
import type { NamedHandle } from "./named_handles.ts";
import type { StoreUser } from "../base/store_calls.ts";
import { type Platform, platformOf } from "./seams.ts";
import type { Roster } from "./roster.ts";
import type { Witness } from "./witness.ts";
import type { Log } from "../base/log/events.ts";

/** What jobs need of their member. */
export interface JobHost {
  readonly settings: Pick<Settings, "id" | "cluster" | "interval" | "timeout" | "drift" | "stallTimeout">;
  /** The ms between winning an election and beginning work. */
  readonly settle: number;
  /** The member's own `patience`, in ms. */
  readonly patience: number;
  /** Each takes the usual ms of a wait, and returns this member's. */
  readonly waits: {
    /** A wait after a failure that no option has asked for. */
    failureDelay(ms: number): number;
    /** The time until a poll, or until a lease needs care. */
    pollDelay(ms: number): number;
  };
  readonly roster: Pick<Roster, "has" | "size">;
  /** Whether a test decides its elections. No rule of a job may depend on this. */
  readonly isFake: boolean;
  /** Whether a run may rest on a lease in its record. A former lock covers only the elections' leases. */
  readonly hasRecordLeases: boolean;
  readonly clock: Clock;
  /** The default store for job records. */
  readonly store: Witness | undefined;
  /** This member, as its stores see it. */
  readonly user: StoreUser;
  /** Whether nobody chose the cluster's name, so that another service may have the same. */
  readonly isUnnamed: boolean;
  /** Aborts with a reason once the member has closed or failed. */
  readonly over: AbortSignal;
  /** Its `MemberJobs`, which the library never loads. */
  jobs?: unknown;
  /** Called when a test lets the time of a fake pass. */
  onAdvance?: () => void;
  /** Returns the Unix ms up to which the pods of a former lock ran the schedules, or undefined while that is unknown. */
  inChargeSince(): number | undefined;
  /** Returns the Unix ms after which those pods may have run no more firings, if that is known. */
  gapStart(): number | undefined;
  /** Whether it waits for a former lock, without which no job runs. */
  isLockedOut(): boolean;
  isLeaving(): boolean;
  /** Whether the voters run beyond its reach. */
  isCutOff(): boolean;
  /** Whether it may begin a run without the lead: it is eligible, and needs no minted token. */
  mayBypass(): boolean;
  /** Whether the platform does not list it, and a member that it lists is alive. */
  isBesideListed(): boolean;
  /** Explains why this member knows no leader of the default election, or returns `null` if it knows one. */
  whyNobody(): string | null;
  /** Stands in the election of a job. */
  enter(election: string, runs: Runs, target: EventSink): NamedHandle;
  /** Sends a value to the jobs of all live peers, at best effort. */
  publish(value: unknown): void;
  /** Takes what the jobs of peers send, from now on. */
  subscribe(listener: (value: unknown, from: string) => void): void;
  readonly onWork?: Platform["onWork"];
  /** Called before each wait for a lead. */
  readonly onWait?: (election: string) => void;
  readonly log: Log;
}

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const JOB_HOST = Symbol.for("@polis/democracy/job-host");

/** Members that have not subscribed, as those of 0.2.0, drop its messages in silence. */
const JOB_CHANNEL = "@polis/democracy/jobs";

/** Makes `member` the host of the jobs that are given `democracy`. */
export function hostJobs(
  democracy: object,
  member: LocalMember,
  options: Pick<Options, "witness" | "fencing" | "cluster">,
): void {
  const { witness, fencing, cluster } = options;
  const { settings, waits, over, host, named, roster } = member;
  const { formerLock } = traitsOf(witness);
  const hasRecordLeases = formerLock === undefined;
  const value: JobHost = {
    settings,
    settle: waits.settle,
    patience: waits.patience,
    waits: { failureDelay: (ms) => ms, pollDelay: (ms) => ms },
    roster,
    isFake: false,
    hasRecordLeases,
    clock: host.clock,
    store: witness?.jobs ?? witness,
    user: host.user,
    over,
    onWork: platformOf(options)?.onWork,
    isUnnamed: cluster === undefined,
    inChargeSince: () => formerLock === undefined ? 0 : formerLock.heldSince(),
    gapStart: () => formerLock?.gapStart(),
    isLockedOut: () => formerLock !== undefined && member.isLockedOut(),
    isLeaving: () => member.isLeaving(),
    isCutOff: () => member.quorum().witness?.waitsFor === "unreachable",
    mayBypass: () => hasRecordLeases && fencing === undefined && member.mayLead(),
    isBesideListed: () => member.isBesideListed(),
    whyNobody: () => member.quorum().why,
    enter(election, runs, target): NamedHandle {
      member.checkMayEnter([election]);
      return named.enter(election, { byWeight: false, rebalances: true, ...waits, runs }, target);
    },
    publish(value): void {
      if (over.aborted || roster.size === 1) return;
      host.post({ type: "send", name: JOB_CHANNEL, channel: true, body: encodeValue(value) });
    },
    subscribe(listener): void {
      member.channels.set(JOB_CHANNEL, (body, from) => listener(decodeValue(body)?.value, from));
      if (!over.aborted) host.post({ type: "subscribe", channel: JOB_CHANNEL });
    },
    log: member.log,
  };
  Object.defineProperty(democracy, JOB_HOST, { value });
}

/** Returns the host behind a `Democracy`, or undefined for anything else. */
export function jobHostOf(democracy: unknown): JobHost | undefined {
  return Object(democracy)[JOB_HOST];
}
