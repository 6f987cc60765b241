/**
 * The hooks by which this package's other entry points reach a member: its witnesses, the stores of its jobs, and
 * `@polis/democracy/testing`. A store offers its hooks as `StoreTraits`. What jobs need of a member is in
 * `job_host.ts`.
 *
 * @module
 */

import type { Ends } from "../core/input.ts";
import type { Clock } from "../base/clock.ts";
import type { StoreUser } from "../base/store_calls.ts";
import type { Thread } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";

/** What a member gives its witness when it starts, so that the witness can tell it which other members have ended. */
export interface Attachment extends StoreUser {
  /** The key of the cluster's record. */
  readonly key: string;
  /** 16 random hex digits that identify this member in `Ends`, and in the cluster's record while it is a voter. */
  readonly id: string;
  /** The member's settings. Its jobs get the same object, on which the warning about PM2 notes that it was given. */
  readonly settings?: object;
  /** Takes proofs, found on this machine, that other members have ended. A false proof can cause two leaders. */
  onEnds(ends: Ends): void;
  /** Called once the witness is set up so that later members on this machine can prove this member's end. */
  onProvable?(): void;
  /** Takes each text that a `StoreConnection` has read or stored under `key`. */
  onText?(text: string): void;
}

/**
 * Registers a starting member with its witness. The member neither votes nor reads the record before this resolves. If
 * it rejects, so does the member's `ready`.
 */
export type Attach = (attachment: Attachment) => Promise<void>;

/**
 * The worker of a member that may use the _witness's thread_, which calls the witness while the main thread is blocked.
 */
export type ThreadUser = Pick<Thread<LoopCommand, LoopReport>, "post">;

/** Lets a worker use the witness's thread. Call the returned function just before that worker is terminated. */
export type ShareThread = (user: ThreadUser) => () => void;

/**
 * A witness's offer of such a thread, usually a `WitnessThread`. It is `"needless"` if no application code runs on the
 * main thread, as in the `democracy` command.
 */
export type ThreadOffer = { locate(): ShareThread } | "needless";

/** A test's replacement for the real clock, and for the loop that runs the election. */
export interface Platform {
  readonly clock: Clock;
  /**
   * Keeps this test's rows in the table of `fence()` apart from those of other tests, whose tokens and times begin at
   * the same values.
   */
  readonly scope: string;
  /** The timers for a hand-over's wait for the work. Set them if `clock` does not advance by itself. */
  readonly timers?: Pick<Clock, "after">;
  /**
   * Wraps the promise of a hand-over that has to wait for work, so that virtual time can pass while a test awaits it.
   */
  readonly watch?: (handOver: Promise<void>) => Promise<void>;
  /** Called when a job's work has begun. */
  readonly onWork?: (work: Promise<void>, signal: AbortSignal) => void;
  /** Starts the member's loop on this thread. */
  start(): Thread<LoopCommand, LoopReport>;
}

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const PLATFORM = Symbol.for("@polis/democracy/platform");

/** Returns options for a member that runs on `platform` and leaves the process's exit and signals alone. */
export function onPlatform<Given extends object>(options: Given, platform: Platform): Given {
  return {
    ...options,
    isolation: "none",
    workerUrl: undefined,
    handOverOnExit: false,
    signals: [],
    [PLATFORM]: platform,
  };
}

/** Returns the platform that {@linkcode onPlatform} put into the options, if any. */
export function platformOf(options: object): Platform | undefined {
  return Reflect.get(options, PLATFORM);
}

/** The prefix of the name of a job's election, which sets it apart from the application's own elections. */
export const JOB_PREFIX = "job:";
