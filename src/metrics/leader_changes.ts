/**
 * Counts leader changes by reason.
 *
 * @module
 */

import type { Democracy } from "../api/democracy.ts";
import { type LifecycleEvents, onEach } from "../host/events/events.ts";

/** Counts the changes of leader that a member sees, until it is stopped. */
export class LeaderChanges {
  /**
   * Counts by reason: `elected` (this member became leader), the reason of a `resigned` event, `followed` (a peer
   * became leader) and `lost` (a peer stopped leading with no known successor).
   */
  readonly counts: Map<string, number> = new Map([["elected", 0], ["followed", 0], ["lost", 0]]);
  readonly stop: () => void;
  readonly #democracy: Democracy;
  #leader: string | undefined;

  constructor(democracy: Democracy) {
    this.#democracy = democracy;
    this.#leader = democracy.leader()?.id;
    this.stop = onEach(democracy, {
      elected: () => this.#add("elected"),
      resigned: ({ reason }) => this.#add(reason),
      leader: (leader) => this.#follow(leader),
      added: undefined,
      updated: undefined,
      removed: undefined,
      error: undefined,
    });
  }

  #follow(leader: LifecycleEvents["leader"]): void {
    const before = this.#leader;
    this.#leader = leader?.id;
    const own = this.#democracy.id;
    if (leader !== null && leader.id !== own) this.#add("followed");
    if (leader === null && before !== undefined && before !== own) this.#add("lost");
  }

  #add(reason: string): void {
    this.counts.set(reason, (this.counts.get(reason) ?? 0) + 1);
  }
}
