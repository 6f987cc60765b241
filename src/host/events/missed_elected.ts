/**
 * Warns of a handler of `elected` that was added too late to hear of the lead. The event is not replayed, because a
 * program that also checks `isLeader()` would then start its work twice.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import { sleep } from "../../base/waits.ts";

const MISSED_ELECTED = 'The first handler of "elected" was added after this member had been elected, and was not ' +
  "called. If it starts work, that work runs nowhere. Add it before any await, or use whileLeading()";
/** The ms that the application has after adding a late handler, to look at the lead by itself. */
const TIME_TO_LOOK = 5000;

/** What the watch needs of its member. */
interface WatchOwner {
  readonly clock: Clock;
  readonly over: AbortSignal;
  readonly identity: { warnOnce(text: string): void };
}

/** Follows whether the application knows of its lead in one election. */
export class MissedElected {
  #state: "unaware" | "suspected" | "aware" = "unaware";

  get isAware(): boolean {
    return this.#state === "aware";
  }

  /** Called when the application asks for the lead or is told of it. A late handler is then no mistake. */
  noteAware(): void {
    this.#state = "aware";
  }

  /** Called when a handler is added during a lead. `isIdle` says whether the member leads without any other work. */
  async noteLateHandler({ clock, over, identity }: WatchOwner, isIdle: () => boolean): Promise<void> {
    if (this.#state !== "unaware") return;
    this.#state = "suspected";
    await sleep(TIME_TO_LOOK, over, clock);
    if (this.#state === "suspected" && isIdle()) identity.warnOnce(MISSED_ELECTED);
  }
}
