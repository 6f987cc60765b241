/**
 * Counts leader changes by reason.
 *
 * @module
 */

import type { Democracy } from "../api/democracy.ts";
import { asObserver } from "../host/events/audience.ts";
import type { LifecycleEvents } from "../host/events/events.ts";

/** Counts the changes of leader that a member sees, until it is stopped. */
export class LeaderChanges {
  /**
   * Counts by reason: `elected` (this member became leader), the reason of a `resigned` event, `followed` (a peer
   * became leader) and `lost` (a peer stopped leading with no known successor).
   */
  readonly counts: Map<string, number> = new Map([["elected", 0], ["followed", 0], ["lost", 0]]);
  readonly #democracy: Democracy;
  #leader: string | undefined;

  constructor(democracy: Democracy) {
    this.#democracy = democracy;
    this.#leader = democracy.leader()?.id;
    democracy.addEventListener("elected", this.#elected);
    democracy.on("resigned", this.#resigned).on("leader", this.#changed);
  }

  stop(): void {
    this.#democracy.removeEventListener("elected", this.#elected);
    this.#democracy.off("resigned", this.#resigned).off("leader", this.#changed);
  }

  readonly #elected = asObserver((): void => this.#add("elected"));

  readonly #resigned = ({ reason }: LifecycleEvents["resigned"]): void => this.#add(reason);

  readonly #changed = (leader: LifecycleEvents["leader"]): void => {
    const before = this.#leader;
    this.#leader = leader?.id;
    const own = this.#democracy.id;
    if (leader !== null && leader.id !== own) this.#add("followed");
    if (leader === null && before !== undefined && before !== own) this.#add("lost");
  };

  #add(reason: string): void {
    this.counts.set(reason, (this.counts.get(reason) ?? 0) + 1);
  }
}
