/**
 * Keeps the lead on a pod while its command runs.
 *
 * With `--leader-service`, a pod that is terminating or has never been ready has an _obstacle_, which makes its member
 * a last resort. Such a member hands the lead over, and that would leave the command only the grace period to clean up.
 *
 * @module
 */

import type { ObservedMember, ObserveLead } from "../../../options/lead_observer.ts";
import { hiddenOptionsOf, withHidden } from "../../../options/hidden_options.ts";

/** Stands between one member and its lead observer, and can hold the observer's obstacle back. */
export class LeadHold {
  #member: ObservedMember | undefined;
  #hasObstacle = false;
  #isHeld = false;

  /** Returns the member's options with their observer, if there is one, behind this hold. */
  applyTo<Given extends object>(options: Given): Given {
    const observe = hiddenOptionsOf(options).observeLead;
    if (observe === undefined) return options;
    const setObstacle = (hasObstacle: boolean): void => {
      this.#hasObstacle = hasObstacle;
      this.#review();
    };
    const observeLead: ObserveLead = (member) => {
      this.#member = member;
      return observe({ ...member, setObstacle });
    };
    return withHidden(options, { observeLead });
  }

  /** Holds the obstacle back until `run` has ended. Calls must not overlap. */
  async during<Result>(run: () => Promise<Result>): Promise<Result> {
    this.#isHeld = true;
    this.#review();
    try {
      return await run();
    } finally {
      this.#isHeld = false;
      this.#review();
    }
  }

  #review(): void {
    this.#member?.setObstacle(this.#hasObstacle && !this.#isHeld);
  }
}
