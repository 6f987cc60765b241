/**
 * The times at which a pattern fires, in ms since the Unix epoch.
 *
 * @module
 */

import { Cron } from "croner";
import { BOUNDS } from "../base/limits.ts";
import { textBytes } from "../core/message/size.ts";
import { invalid } from "./options.ts";
import type { Plan } from "./record.ts";

/** No pattern fires twice within this many ms. */
const FIRING_GRAIN = 1000;
/** The least by which a time zone's clocks are set back, in ms. */
const CLOCK_CHANGE = 1_800_000;

/** A pattern in a time zone. */
export class Firings {
  readonly pattern: string;
  readonly timezone: string;
  readonly #cron: Cron;

  /** Throws a TypeError or a RangeError if either is invalid. */
  constructor(pattern: unknown, timezone: unknown = "UTC") {
    const example = 'a cron pattern such as "0 3 * * *"';
    // To croner, a text with a colon is a date.
    if (typeof pattern !== "string" || pattern.includes(":")) throw invalid("pattern", example, pattern);
    this.pattern = pattern.trim().replaceAll(/\s+/gu, " ");
    if (textBytes(this.pattern) > BOUNDS.maxPatternBytes) {
      throw invalid("pattern", `at most ${BOUNDS.maxPatternBytes} bytes`, pattern, RangeError);
    }
    this.timezone = checkTimezone(timezone);
    try {
      // An offset spares croner the slow conversions of a named zone.
      this.#cron = new Cron(this.pattern, this.timezone === "UTC" ? { utcOffset: 0 } : { timezone: this.timezone });
    } catch (error) {
      throw invalid("pattern", `${example} (${(error as Error).message})`, pattern);
    }
    if (this.after(0) === Infinity) throw invalid("pattern", "one that fires at some time", pattern, RangeError);
  }

  /** Returns the firings of a recorded plan, or undefined if this version cannot read its pattern. */
  static of({ pattern, timezone }: Plan): Firings | undefined {
    try {
      return new Firings(pattern, timezone);
    } catch {
      return undefined;
    }
  }

  /** Whether a recorded plan has these firings. */
  isOf({ pattern, timezone }: Plan): boolean {
    return pattern === this.pattern && timezone === this.timezone;
  }

  /** Returns the first firing after `time`, or Infinity. */
  after(time: number): number {
    // In the hour that summer time's end repeats, the answer may lie in its first pass.
    for (let from = time;; from += CLOCK_CHANGE) {
      const next = this.#cron.nextRun(new Date(from))?.getTime() ?? Infinity;
      if (next > time) return next;
    }
  }

  /** Returns the last firing after `since` and up to `until`, if any. It bisects, because there may be millions. */
  last(since: number, until: number): number | undefined {
    let found = this.after(since);
    if (found > until) return undefined;
    for (let high = until; this.after(found) <= until;) {
      const middle = Math.max(found, Math.floor((found + high) / 2) - FIRING_GRAIN);
      const next = this.after(middle);
      if (next <= until) found = next;
      else high = middle;
    }
    return found;
  }

  /** Returns the time after which about `count` firings lie up to `until`, or `since` if no more lie after that. */
  limit(since: number, until: number, count: number): number {
    let time = since;
    for (let left = count; left >= 0; left--) if ((time = this.after(time)) > until) return since;
    return Math.max(since, (this.#cron.previousRuns(count, new Date(until)).at(-1)?.getTime() ?? until) - 1);
  }
}

function checkTimezone(timezone: unknown): string {
  const must = 'the name of a time zone such as "Europe/Berlin"';
  if (typeof timezone !== "string") throw invalid("timezone", must, timezone);
  const timeZone = timezone.trim();
  if (timeZone === "UTC") return timeZone;
  try {
    new Intl.DateTimeFormat("en", { timeZone });
    return timeZone;
  } catch {
    throw invalid("timezone", must, timezone, RangeError);
  }
}
