/**
 * Splits a cron line into its parts, without judging them.
 *
 * @module
 */

/** The names of the months. In a pattern January is 1, so a month's number is its index plus 1. */
export const MONTH_NAMES: readonly string[] =
  "January February March April May June July August September October November December".split(" ");
/** The names of the weekdays. A day's index is its number in a pattern, where Sunday is 0. */
export const WEEKDAY_NAMES: readonly string[] = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

const LONG_NAME = new RegExp(`\\b(${[...MONTH_NAMES, ...WEEKDAY_NAMES].join("|")}|Sept|Tues|Thurs?)\\b`, "giu");

/** A line's parts. */
export interface CronLine {
  /** The value of a leading `CRON_TZ=` or `TZ=`. */
  readonly zone: string | undefined;
  /** The line without its time zone. */
  readonly body: string;
}

/** The fields of a cron pattern. */
export interface CronFields {
  readonly second: string;
  readonly minute: string;
  readonly hour: string;
  readonly day: string;
  readonly month: string;
  readonly weekday: string;
  readonly year: string;
}

/** Returns the text with one space between its words, and none around them. */
export function singleSpaced(text: string): string {
  return text.trim().replaceAll(/\s{2,}|[^\S ]/gu, " ");
}

/** Takes the time zone off the front of a line. */
export function lineOf(pattern: string): CronLine {
  const text = singleSpaced(pattern);
  const [, , zone, body = text] = /^(?:CRON_)?TZ=(["']?)(\S*)\1(?: |$)(.*)$/u.exec(text) ?? [];
  return { zone, body };
}

/** Cuts the names of months and weekdays to their three letters. */
export function withShortNames(body: string): string {
  return body.replaceAll(LONG_NAME, (name) => name.slice(0, 3));
}

/** Splits a pattern into its named fields. Returns undefined unless it has five, six or seven fields. */
export function cronFieldsOf(body: string): CronFields | undefined {
  const parts = body.split(" ");
  if (parts.length < 5 || parts.length > 7) return undefined;
  if (parts.length === 5) parts.unshift("0");
  const [second = "", minute = "", hour = "", day = "", month = "", weekday = "", year = "*"] = parts;
  return { second, minute, hour, day, month, weekday, year };
}

/**
 * Whether the day or the weekday field is a wildcard, so that only the other of the two fields chooses the days. A `*`
 * with a step does not count as a wildcard, although it does in a crontab.
 */
export function isAnyDay(field: string): boolean {
  return /^[*?](,|$)/u.test(field);
}
