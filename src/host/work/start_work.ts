/**
 * Lets a close wait for what a starting member still has under way on this thread, which is mostly calls to the disk.
 * No signal can abort those, and Deno's sanitizers fail a test that leaves one behind.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";

/** The longest wait, in ms, so that a disk that hangs cannot hold the close. */
const MAX_WAIT = 1000;

/** The unfinished work of one member. */
export class StartWork {
  readonly #open = new Set<Promise<unknown>>();

  /** Notes work that ends soon after the member has ended. */
  add(work: Promise<unknown>): void {
    const forget = (): void => void this.#open.delete(ended);
    const ended = work.then(forget, forget);
    this.#open.add(ended);
  }

  /** Waits for the work, and for any that it adds. Never rejects. */
  async finish(): Promise<void> {
    if (this.#open.size > 0) await endsWithin(this.#drain(), MAX_WAIT, SYSTEM_CLOCK);
  }

  async #drain(): Promise<void> {
    while (this.#open.size > 0) await Promise.all(this.#open);
  }
}
