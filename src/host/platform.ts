/**
 * The seam through which `@polis/democracy/testing` replaces a member's time and its loop.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { Thread } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";
import type { Witness } from "./witness.ts";

/** A replacement for the real clock and loop. */
export interface Platform {
  readonly clock: Clock;
  /** Ends the patience of hand-overs, if `clock` never would. */
  readonly timers?: Pick<Clock, "after">;
  /** Wraps the promise of a hand-over that has to wait for work. */
  readonly watch?: (handOver: Promise<void>) => Promise<void>;
  /** The time and the store of jobs, if `clock` stands still. `onWait` is called when one waits for its lead. */
  readonly jobs?: { readonly clock: Clock; readonly store: Witness; onWait(election: string): void };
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
