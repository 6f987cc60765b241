/**
 * Keeps the warnings about one fault of a store from each repeating its reason, which can be a whole script.
 *
 * @module
 */

/** For how long later warnings refer to the one that gave the reason, in ms. */
const REFERRED_FOR = 30_000;

/** The reason that a member has last logged. Times are monotonic ms. */
export class StoreReason {
  #given: { readonly quote: string; readonly at: number } | undefined;

  /** Returns a warning that may quote `reason` after a colon, without it if it has just been given. */
  abridge(text: string, reason: string, now: number): string {
    // A warning may drop the reason's last mark, to go on with its own.
    const quote = `: ${reason.replace(/[.;]$/u, "")}`;
    if (!text.includes(quote)) return text;
    if (this.#given?.quote === quote && now - this.#given.at < REFERRED_FOR) {
      const whole = `: ${reason}`;
      return text.replace(text.endsWith(whole) ? whole : quote, ": same reason as above");
    }
    this.#given = { quote, at: now };
    return text;
  }
}
