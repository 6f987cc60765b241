/**
 * Keeps the lead, and with it the traffic of the leader's Service, away from a pod that does not serve.
 *
 * @module
 */

import type { Found } from "../endpoints.ts";

/** Follows the conditions of this pod for the life of one member. */
export class OwnReadiness {
  /**
   * Never reset. A leader can fail its probe under the Service's load, and if that cost the lead, the load would chase
   * the lead from pod to pod.
   */
  #hasBeenReady = false;
  /**
   * While this member is a last resort: the pods that it gives way to. They stay here when they fail a probe. With
   * `preempt`, this member would otherwise take the lead from them each time.
   */
  #preferred: ReadonlySet<string> = new Set();

  /**
   * Takes the next list of the members' Service, and returns whether the member at `source` should be a last resort:
   * its pod is terminating or has never been ready, while another pod is ready and stays.
   */
  isLastResortIn({ serving, terminating }: Pick<Found, "serving" | "terminating">, source: string): boolean {
    const isReady = (address: string): boolean => serving.get(address) === true && !terminating.has(address);
    this.#hasBeenReady ||= isReady(source);
    // A pod that the list lacks, or lists without conditions, may well serve.
    const isStarting = serving.get(source) === false && !this.#hasBeenReady;
    const isPreferred = (address: string): boolean =>
      isReady(address) || (this.#preferred.has(address) && !terminating.has(address));
    this.#preferred = new Set(isStarting || terminating.has(source) ? [...serving.keys()].filter(isPreferred) : []);
    return this.#preferred.size > 0;
  }
}
