/**
 * Decides from the calls of `lead` and `whileLeading` whether a member is _unfit_ for an election: if it won, work that
 * its peers are waiting to do would run nowhere. An unfit member leads only as a last resort.
 *
 * @module
 */

/** How a call has ended. `"failed"` is for a `lead` whose work has thrown. */
export type CallEnding = "finished" | "cancelled" | "failed";

/** The calls of `lead` and `whileLeading` in one election. */
export class Calls {
  readonly #owner: { setUnfit?(isUnfit: boolean): void };
  #open = 0;
  #stuck = 0;
  #wasLastCancelled = false;
  /** Whether a call has failed, and the application has shown no use for the lead since. */
  #hasFailed = false;

  constructor(owner: { setUnfit?(isUnfit: boolean): void }) {
    this.#owner = owner;
  }

  /** The number of calls that have not ended. */
  get open(): number {
    return this.#open;
  }

  enter(): void {
    this.#open += 1;
    this.clearFailure();
  }

  leave(ending: CallEnding): void {
    this.#open -= 1;
    this.#wasLastCancelled = ending === "cancelled";
    // Kept past the end of the other calls, because the failure has aborted their work too.
    this.#hasFailed ||= ending === "failed";
    this.#review();
  }

  /** Called when the application shows that it has a use for the lead. */
  clearFailure(): void {
    this.#hasFailed = false;
    this.#review();
  }

  /**
   * Called when the work of a `whileLeading` goes on long after its signal has aborted, and with false when it ends.
   * Meanwhile that call cannot start its work for a new lead, whatever the other calls can do.
   */
  setStuck(isStuck: boolean): void {
    this.#stuck += isStuck ? 1 : -1;
    this.#review();
  }

  #review(): void {
    const isIdle = this.#open === 0 && (this.#wasLastCancelled || this.#hasFailed);
    this.#owner.setUnfit?.(isIdle || this.#stuck > 0);
  }
}
