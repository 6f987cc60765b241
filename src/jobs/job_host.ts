/**
 * What the jobs take from their member. The fake member of `./testing` replaces parts of it.
 *
 * Some of it concerns a _former lock_: the Kubernetes lock of the election library that the application used before
 * this one. During that migration the old pods may still run the jobs, so members run none until they hold the lock.
 *
 * @module
 */

import type { ReportWorkError } from "../base/work_errors.ts";
import type { Clock } from "../base/clock.ts";
import { traitsOf } from "../contracts/store_traits.ts";
import type { Settings } from "../ipc/settings.ts";
import type { JobOccupant } from "../host/occupant.ts";
import type { EventSink } from "../host/events/events.ts";
import type { LocalMember } from "../host/local_member.ts";
import type { NamedHandle } from "../host/named_handles.ts";
import type { StoreUser } from "../contracts/store_calls.ts";
import { memberOf } from "../host/door.ts";
import type { Platform } from "../options/test_platform.ts";
import type { Roster } from "../host/roster.ts";
import type { Witness } from "../contracts/witness.ts";
import type { Log } from "../base/log/events.ts";
import type { PeersRecord } from "../core/witness/status.ts";

/** What jobs need of their member. */
export interface JobHost {
  readonly settings: Pick<Settings, "id" | "cluster" | "interval" | "timeout" | "drift" | "stallTimeout">;
  /** The ms between winning an election and beginning work. */
  readonly settle: number;
  /**
   * Lets the fake member of tests change the waits of jobs. Each function takes the usual length of a wait in ms, and
   * returns the length to use. A real member returns it unchanged.
   */
  readonly waits: {
    /** For a wait after a failure, unless the application has set its length with an option. */
    failureDelay(ms: number): number;
    /** For the time until the store is polled, or until a run's lease is checked or renewed. */
    pollDelay(ms: number): number;
  };
  readonly roster: Pick<Roster, "has" | "size">;
  /**
   * Whether this is a fake member, whose elections a test decides. The rules for running jobs must not depend on this.
   */
  readonly isFake: boolean;
  readonly standIn?: Platform["standIn"];
  /**
   * Whether a run may be protected by a lease in the job's record, and so outlast the lead. It is false with a former
   * lock. That lock keeps the old pods out only for as long as the elections' leases last, so a run that outlasted the
   * lead could overlap with theirs.
   */
  readonly hasRecordLeases: boolean;
  readonly clock: Clock;
  /** The default store for job records. */
  readonly store: Witness | undefined;
  /** Whether a store is the member's witness, which another thread can reach while this one is blocked. */
  isWitness(store: Witness): boolean;
  /** Returns when the last block of this thread began that the worker has watched, in monotonic ms, or 0. */
  lastBlock(): number;
  /** What the calls to a store need of this member, such as its timeout and where warnings go. */
  readonly user: StoreUser;
  /** Whether the cluster has the default name, which another service may have too. Never true in a test. */
  readonly isUnnamed: boolean;
  /** Aborts with a reason once a close has stopped waiting for the work, or the loop has died. See `life.ts`. */
  readonly over: AbortSignal;
  /** The `MemberJobs` that all jobs of this member share. It has no type here, because that class imports this file. */
  jobs?: unknown;
  /** Called when a test advances the clock of a fake member. */
  onAdvance?: () => void;
  /**
   * Returns when the members took the former lock from the old pods, in Unix ms, or 0 if there was none to take.
   * Returns undefined while they do not hold it.
   */
  inChargeSince(): number | undefined;
  /**
   * Returns when the old pods last renewed the former lock, in Unix ms, if that is known. Firings between then and
   * `inChargeSince` may have run nowhere.
   */
  gapStart(): number | undefined;
  /** Whether the member is waiting for the former lock. No job runs meanwhile. */
  isLockedOut(): boolean;
  /** Whether the member has begun to close, or has failed. */
  isLeaving(): boolean;
  /** Whether the voters are running, but this member cannot reach them. */
  isCutOff(): boolean;
  /**
   * Whether the member may begin a run without leading the job's election. It must be eligible, have no former lock,
   * not need a token from the option `fencing`, and have no `peersRecord`.
   */
  mayBypass(): boolean;
  /**
   * Returns a value while this member hears a peer with a record of the voters, and has none itself. It may then have
   * the wrong store, which says nothing about the jobs that have run.
   */
  peersRecord(): PeersRecord | undefined;
  /**
   * Whether this member is missing from the platform's list of the service's members, as in Kubernetes, while a listed
   * member is alive.
   */
  isBesideListed(): boolean;
  /** Explains why this member knows no leader of the default election, or returns `null` if it knows one. */
  whyNobody(): string | null;
  /** Whether this member knows a leader of the election, even if it is no candidate there. */
  isLed(election: string): boolean;
  /** Makes the member a candidate in the election of a job. `target` receives the election's events. */
  enter(election: string, occupant: JobOccupant, target: EventSink): NamedHandle;
  /** Sends a value to the jobs of all live peers, at best effort. */
  publish(value: unknown): void;
  /** Sets the listener for the values that the jobs of peers publish from now on. */
  subscribe(listener: (value: unknown, from: string) => void): void;
  readonly onWork?: Platform["onWork"];
  /** Only for a fake member: called before a job waits for the lead of its election. */
  readonly onWait?: (election: string) => void;
  readonly log: Log;
  readonly onWorkError: ReportWorkError;
}

const unchanged = (ms: number): number => ms;
const USUAL_WAITS = { failureDelay: unchanged, pollDelay: unchanged };

/** The channel on which jobs publish. Members without jobs do not subscribe to it. */
const JOB_CHANNEL = "@polis/democracy/jobs";

/** Returns the host of a `Democracy`'s jobs, or undefined for anything else. Throws if it is of another release. */
export function jobHostOf(democracy: unknown): JobHost | undefined {
  const member = memberOf(democracy);
  return member && (member.jobHost ??= hostFor(member)) as JobHost;
}

/** Like {@linkcode jobHostOf}, but creates no host. A member without one has no jobs. */
export function usedJobHostOf(democracy: unknown): JobHost | undefined {
  return memberOf(democracy)?.jobHost as JobHost | undefined;
}

function hostFor(member: LocalMember): JobHost {
  const { settings, over, loop, named, roster, witness, platform, waits, isFake } = member;
  const { formerLock } = traitsOf(witness);
  const hasRecordLeases = formerLock === undefined;
  const needsLead = !hasRecordLeases || member.isFenced;
  const store = witness?.jobs ?? witness;
  return {
    settings,
    settle: member.handle.settle,
    waits: USUAL_WAITS,
    roster,
    isFake,
    standIn: platform?.standIn,
    hasRecordLeases,
    clock: loop.clock,
    store: store && (platform?.standIn?.(store) ?? store),
    isWitness: (given) => given === witness,
    lastBlock: () => loop.lastBlock(),
    user: loop.user,
    over,
    onWork: platform?.onWork,
    isUnnamed: member.identity.isUnnamed,
    inChargeSince: () => formerLock === undefined ? 0 : formerLock.heldSince(),
    gapStart: () => formerLock?.gapStart(),
    isLockedOut: () => formerLock !== undefined && member.isLockedOut(),
    isLeaving: () => !member.life.isOpen,
    isCutOff: () => member.quorum().witness?.waitsFor === "unreachable",
    mayBypass: () => !needsLead && member.mayLead() && member.peersRecord() === undefined,
    peersRecord: () => member.peersRecord(),
    isBesideListed: () => member.isBesideListed(),
    whyNobody: () => member.quorum().why,
    isLed: (election) => named.leaderOf(election) !== null,
    enter(election, occupant, target): NamedHandle {
      member.checkMayEnter([election]);
      return named.enter(election, { byWeight: false, rebalances: true, ...waits, occupant, needsLead }, target);
    },
    publish: (value) => member.publishOwn(JOB_CHANNEL, value),
    subscribe: (listener) => member.subscribeOwn(JOB_CHANNEL, listener),
    log: member.log,
    onWorkError: member.onWorkError,
  };
}
