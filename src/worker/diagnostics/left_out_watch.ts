/**
 * Warns once that a member stays an observer, because discovery does not list it and it has no secret.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import type { Log } from "../../base/log/events.ts";

/**
 * How long discovery may take to list a new member, in ms. It does not depend on `timeout`: Kubernetes' DNS can serve an
 * old answer for 30 s, and the member then has to ask again.
 */
const LISTED_WITHIN = 45_000;

const TEXT =
  'This member is only an observer, probably because discovery does not list it and it has no "secret": it does ' +
  "not vote or lead, and can stay unready. In Kubernetes, the members' Service does not select this pod, as under " +
  `Flagger. Have discovery list this one, or give all members a secret. ${ON_CHANGING.firstSecret}. ` +
  'To observe on purpose, set "eligible" to false';

/** Watches one member. Times are monotonic ms. */
export class LeftOutWatch {
  readonly #log: Log;
  /** Since when the member has seemed left out without a break. */
  #since: number | undefined;
  #hasWarned = false;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Logs the warning if it is due. Call this method at least once per `timeout`. */
  look(seemsLeftOut: boolean, now: number): void {
    this.#since = seemsLeftOut ? this.#since ?? now : undefined;
    if (this.#hasWarned || now - (this.#since ?? now) < LISTED_WITHIN) return;
    this.#hasWarned = true;
    this.#log("warn", "configuration", TEXT);
  }
}
