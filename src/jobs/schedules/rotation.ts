/**
 * Moves a schedule away from a member on which it has failed. The cause may lie in that member, unless the work fails on
 * the others too.
 *
 * @module
 */

import type { Job } from "../runs/job.ts";
import { type JobRecord, MISSED_AFTER } from "../records/record.ts";

/** The most members that get a turn before one whose run has failed gets its next. */
const MOST_TURNS = 8;
/** That member also waits this many ms for each such turn, so the one that has failed longest ago goes first. */
const TURN_WAIT = 50;

/** One member's part in the rotation of one schedule. */
export class Rotation {
  readonly #job: Job;
  /** After a run has failed here: the failures in a row from which this member takes its turn again. */
  #returnsAt: number | undefined;

  constructor(job: Job) {
    this.#job = job;
  }

  /** How long this member lets the others go first if it is hindered, in ms. */
  get yieldTime(): number {
    return TURN_WAIT * Math.min((this.#returnsAt ?? Infinity) - this.#failures(), MOST_TURNS);
  }

  /** Takes the outcome of a run on this member. */
  afterRun({ last, failures }: JobRecord): void {
    // A member without peers may have others beyond its reach.
    const others = Math.min(this.#job.host.roster.size - 1 || Infinity, MOST_TURNS);
    this.#standAside(last!.outcome === "failed" ? failures + others : undefined);
  }

  /** Returns to the job once the others have failed too, or have left it `overdueFor` too many ms. */
  review(overdueFor: number): void {
    if (this.#returnsAt === undefined) return;
    if (this.#failures() >= this.#returnsAt || overdueFor > MISSED_AFTER) this.#standAside(undefined);
  }

  #failures(): number {
    return this.#job.store.known?.record?.failures ?? 0;
  }

  #standAside(returnsAt: number | undefined): void {
    this.#returnsAt = returnsAt;
    this.#job.setObstacle(this, returnsAt !== undefined);
  }
}
