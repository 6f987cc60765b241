/**
 * The hooks by which this package's other entry points reach a member: its witnesses, the stores of its jobs, and
 * `@polis/democracy/testing`. A store offers its hooks as `StoreTraits`. What jobs need of a member is in
 * `job_host.ts`.
 *
 * The symbol comes from the global registry, because the npm package has a copy of this module in each entry point.
 *
 * @module
 */

import type { Ends } from "../core/input.ts";
import type { Clock } from "../base/clock.ts";
import type { StoreUser } from "../base/store_calls.ts";
import type { Thread } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";

/** One member's use of a witness. */
export interface Attachment extends StoreUser {
  readonly key: string;
  /** Stands for this member in `Ends`, and in the record's text while it is a voter: 16 random hex digits. */
  readonly id: string;
  /** Identifies the member. Its jobs see the same object. */
  readonly settings?: object;
  /** Takes what the host has proved about other members. A false proof can cause two leaders. */
  onEnds(ends: Ends): void;
  /** Called once this member's successors can expect a proof of its end. */
  onProvable?(): void;
  /** Takes each text that a `StoreConnection` has read or stored under `key`. */
  onText?(text: string): void;
}

/** The member neither votes nor reads before this resolves. If it rejects, so does `ready`. */
export type Attach = (attachment: Attachment) => Promise<void>;

/** The worker of a member that may use its witness's thread. */
export type ThreadUser = Pick<Thread<LoopCommand, LoopReport>, "post">;

/** Lets a worker use the thread. Call the result just before that worker is terminated. */
export type ShareThread = (user: ThreadUser) => () => void;

/** A `WitnessThread`. It is `"needless"` where no application can block the main thread. */
export type ThreadOffer = { locate(): ShareThread } | "needless";

/** A test's replacement for the real clock and loop. */
export interface Platform {
  readonly clock: Clock;
  /** Keeps its rows in the fence's table from those of other tests, whose tokens and times begin at the same values. */
  readonly scope: string;
  /** Ends the patience of hand-overs, if `clock` never would. */
  readonly timers?: Pick<Clock, "after">;
  /** Wraps the promise of a hand-over that has to wait for work. */
  readonly watch?: (handOver: Promise<void>) => Promise<void>;
  /** Called when a job's work has begun. */
  readonly onWork?: (work: Promise<void>, signal: AbortSignal) => void;
  /** Starts the member's loop on this thread. */
  start(): Thread<LoopCommand, LoopReport>;
}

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

/** Sets the elections of jobs apart from the application's own. */
export const JOB_PREFIX = "job:";
