/**
 * The times of a cron pattern, as croner finds them.
 *
 * @module
 */

import { Cron } from "croner";
import { withoutAbbreviation } from "./abbreviations.ts";
import { cronFieldsOf, withShortNames } from "./line.ts";
import { Recent } from "../../base/recent.ts";
import type { Times } from "./times.ts";
import { valuesIn } from "./values.ts";

/** The least by which a time zone's clocks are set back, in ms. */
const CLOCK_CHANGE = 1_800_000;
/**
 * How many answers each pattern caches. A scheduler needs three: the last firing, the due one and the next. The rest
 * are for jobs that share the pattern and lag behind.
 */
const KEPT_GAPS = 8;

/**
 * This cache is small, because each of croner's parsed patterns holds a table of 10 000 years. The table takes much
 * memory, but is quick to build again.
 */
const parsedCrons = new Recent<Cron>(64);
const sharedTimes = new Recent<CronTimes>(2048);

/** Every time from `from` until just before `next` is followed by the firing `next`. */
interface Gap {
  from: number;
  readonly next: number;
}

/** Remembers its last answers, because a search in a named time zone is slow. */
class CronTimes implements Times {
  readonly firesAtAll: boolean;
  readonly #cron: () => Cron;
  readonly #gaps: Gap[] = [];

  constructor(cron: () => Cron) {
    this.#cron = cron;
    this.firesAtAll = this.#search(0) !== Infinity;
  }

  after(time: number): number {
    for (const { from, next } of this.#gaps) if (from <= time && time < next) return next;
    const next = this.#search(time);
    const known = this.#gaps.find((gap) => gap.next === next);
    if (known) known.from = time;
    else if (this.#gaps.unshift({ from: time, next }) > KEPT_GAPS) this.#gaps.pop();
    return next;
  }

  before(time: number, count: number): number | undefined {
    return this.#cron().previousRuns(count, new Date(time)).at(-1)?.getTime();
  }

  #search(time: number): number {
    const cron = this.#cron();
    // When summer time ends, an hour occurs twice. During its second pass croner may answer with a time in the first,
    // which is past, so the search moves on until the answer lies ahead.
    for (let from = time;; from += CLOCK_CHANGE) {
      const next = cron.nextRun(new Date(from))?.getTime() ?? Infinity;
      if (next > time) return next;
    }
  }
}

/** Returns the times of a pattern, which jobs share, or undefined if there are none. Throws croner's errors. */
export function cronTimes(body: string, timezone: string): Times | undefined {
  // To croner, a text with a colon is a date.
  if (body.includes(":")) throw new TypeError("it cannot contain a colon");
  const key = `${timezone} ${body}`;
  const times = sharedTimes.get(key, () => new CronTimes(() => parsedCrons.get(key, () => parseCron(body, timezone))));
  return times.firesAtAll ? times : undefined;
}

/** Whether croner reads a pattern as it stands, without the further spellings that this file allows. */
export function isPlainCron(body: string): boolean {
  return Cron.validate(body).valid;
}

function parseCron(body: string, timezone: string): Cron {
  // An offset spares croner the slow conversions of a named zone.
  const zone = timezone === "UTC" ? { utcOffset: 0 } : { timezone: withoutAbbreviation(timezone) };
  return new Cron(withListedTimes(withShortNames(body)), { ...zone, sloppyRanges: true, fixedTimeRule: "no-wildcard" });
}

/**
 * Rewrites stepped ranges in the time fields as lists. When the clocks change, croner treats a field with a step like
 * `*`, but `2-14/12` names fixed times of day just as `2,14` does. A step from 0 without an end, such as `0/5`, means
 * the same as a step over `*`, and is not rewritten.
 */
function withListedTimes(body: string): string {
  const fields = cronFieldsOf(body);
  if (fields === undefined) return body;
  const { second, minute, hour, day, month, weekday, year } = fields;
  const listed = (field: string, max: number): string =>
    field.split(",").map((part) => /^(?!0+\/)\d.*\//u.test(part) ? valuesIn(part, 0, max) ?? part : part).join();
  return [listed(second, 59), listed(minute, 59), listed(hour, 23), day, month, weekday, year].join(" ");
}
