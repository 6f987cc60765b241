/**
 * The clients that poll a sidecar for the lead of one election. One that was told of the lead works until it asks again.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../base/clock.ts";
import { Recent } from "../base/recent.ts";
import { sleep } from "../base/waits.ts";

/** The most clients that are remembered. Beyond that, the one that has been silent for longest is forgotten. */
const MAX_POLLERS = 64;
/** A client counts as gone after this many times its longest pause. */
const PAUSES_UNTIL_GONE = 2;

/** One client. Its times are in ms, by `SYSTEM_CLOCK`. */
interface Poller {
  readonly askedAt: number;
  readonly longestPause: number;
  /** Whether its last answer said that this member leads. */
  readonly mayWork: boolean;
  /**
   * What its pauses show. A `"new"` client has asked only once, as a person does. The pauses of a `"standby"` were all
   * without the lead, and say nothing of how long a step of its work takes.
   */
  readonly state: "new" | "standby" | "worker";
}

/** The pollers of one election. */
export class Pollers {
  readonly #pollers = new Recent<Poller>(MAX_POLLERS);
  /** Aborts at the next poll, while `done` waits. */
  #polled: AbortController | undefined;

  /** Notes that `client` asks, and whether its answer says that this member leads. */
  note(client: string, mayWork: boolean): void {
    const askedAt = SYSTEM_CLOCK.now();
    const last = this.#pollers.peek(client);
    const longestPause = last === undefined ? 0 : Math.max(last.longestPause, askedAt - last.askedAt);
    const state = last === undefined ? "new" : last.mayWork || last.state === "worker" ? "worker" : "standby";
    this.#pollers.set(client, { askedAt, longestPause, mayWork, state });
    this.#polled?.abort();
  }

  /** Waits until each client that may be working has asked again or is gone, for at most `limit` ms after its poll. */
  async done(limit: number): Promise<void> {
    for (;;) {
      const ends = [...this.#pollers.values()].filter(({ mayWork }) => mayWork)
        .map(({ askedAt, longestPause, state }) =>
          askedAt + (state === "standby" ? limit : Math.min(PAUSES_UNTIL_GONE * longestPause, limit))
        );
      const left = Math.max(...ends) - SYSTEM_CLOCK.now();
      if (left <= 0) return;
      this.#polled = new AbortController();
      await sleep(Math.ceil(left), this.#polled.signal);
    }
  }
}
