/**
 * `@Scheduled` is meant to replace `@Cron` from `@nestjs/schedule`. This file makes sure that the arguments of `@Cron`
 * keep their meaning in `@Scheduled`, and refuses those that would silently mean something else.
 *
 * @module
 */

import { DECLARE } from "../jobs/options.ts";
import { cronFieldsOf, isAnyDay, lineOf, WEEKDAY_NAMES } from "../jobs/patterns/line.ts";
import { isInterval } from "../jobs/patterns/interval_text.ts";
import { valuesIn, withNumbers } from "../jobs/patterns/values.ts";
import type { ScheduledOptions } from "./decorators.ts";

/** The options of `@Cron` that `@Scheduled` does not support, each with the advice that its error gives. */
const REMEDIES: Readonly<Record<string, string>> = {
  initialDelay: 'jobs start after the bootstrap, and "jitter" delays each firing',
  threshold: '"catchUp" decides which late firings run',
  unrefTimeout: "the member keeps the process running until the application closes",
};

/** Throws a TypeError for an argument that `@Cron` accepts, but that `@Scheduled` cannot honour. */
export function checkCronArguments(pattern: unknown, options: ScheduledOptions): void {
  if (pattern instanceof Date) {
    throw new TypeError('A Date is not a pattern. Give the year as a seventh field, as in "0 0 3 24 12 * 2030"');
  }
  for (const [option, remedy] of Object.entries(REMEDIES)) {
    if (option in options) throw new TypeError(`The option "${option}" of @Cron is not supported: ${remedy}`);
  }
  const { disabled = false, waitForCompletion = true } = options;
  if (typeof disabled !== "boolean") throw DECLARE.wrongType("disabled", "true or false", disabled);
  if (waitForCompletion !== true) {
    throw DECLARE.wrongType("waitForCompletion", "true or left out, because runs never overlap", waitForCompletion);
  }
  if (typeof pattern === "string") checkDays(pattern);
}

/** Throws a TypeError if the pattern would fire on other days in `@Scheduled` than it does in `@Cron`. */
function checkDays(pattern: string): void {
  const { day = "*", weekday: named = "*" } = cronFieldsOf(lineOf(pattern).body) ?? {};
  const weekday = withNumbers(named, WEEKDAY_NAMES, 0);
  const reachesSunday = weekday.split(",").some((part) => {
    const [, from, step] = /^([1-6])\/(\d+)$/u.exec(part) ?? [];
    return (7 - Number(from)) % Number(step) === 0;
  });
  if (reachesSunday) {
    const must = "one with a list of weekdays, because in @Cron this step includes Sunday and here it does not";
    throw DECLARE.wrongType("pattern", must, pattern);
  }
  if (isAnyDay(day) || isAnyDay(weekday)) return;
  const isEveryDay = valuesIn(day, 1, 31)?.length === 31;
  const isEveryWeekday = new Set(valuesIn(weekday, 0, 7)?.map((each) => each % 7)).size === 7;
  if (isEveryDay !== isEveryWeekday) {
    const must = `one with "*" for every ${isEveryDay ? "day" : "weekday"}, or it fires daily, unlike in @Cron`;
    throw DECLARE.wrongType("pattern", must, pattern);
  }
}

/**
 * Returns the time zone to pass to `schedule`. `ofModule` is the default from the options of `DemocracyModule`.
 *
 * Without a zone, `@Cron` uses the zone of the process, which may differ between replicas, whereas `schedule` uses UTC.
 * So that a job does not silently move to other times, a job without a zone is refused unless its pattern gives the
 * same times in both zones.
 */
export function zoneOf(pattern: string, options: ScheduledOptions, ofModule: string | undefined): string | undefined {
  const { timeZone, utcOffset } = options;
  if (utcOffset !== undefined) {
    if (timeZone !== undefined) {
      throw DECLARE.wrongType("utcOffset", 'left out, because there is a "timeZone"', utcOffset);
    }
    return zoneAt(utcOffset);
  }
  const { zone, body } = lineOf(pattern);
  if (timeZone !== undefined || zone !== undefined || isInterval(body)) return timeZone;
  if (ofModule !== undefined) return ofModule;
  if (firesAsInUtc(body)) return "UTC";
  const local = new Intl.DateTimeFormat().resolvedOptions().timeZone ?? "Europe/Berlin";
  throw new TypeError(
    `It has no "timeZone", and this process does not run in UTC. Set timeZone: "${local}" for the times that @Cron ` +
      'has here, or "UTC", on the job or in the options of DemocracyModule',
  );
}

function zoneAt(minutes: unknown): string {
  if (typeof minutes !== "number") throw DECLARE.wrongType("utcOffset", "a number of minutes", minutes);
  const hours = minutes / 60;
  if (!Number.isInteger(hours) || hours < -12 || hours > 14) {
    const must = 'whole hours in minutes, from -720 to 840, or give way to a "timeZone" such as "Asia/Kolkata"';
    throw DECLARE.outOfRange("utcOffset", must, minutes);
  }
  // The `Etc/GMT` zones have reversed signs: `Etc/GMT-2` is two hours ahead of UTC.
  return hours === 0 ? "UTC" : `Etc/GMT${hours > 0 ? "-" : "+"}${Math.abs(hours)}`;
}

/** Whether a cron pattern fires at the same instants in the time zone of this process as it does in UTC. */
function firesAsInUtc(body: string): boolean {
  const thisYear = new Date().getFullYear();
  const offsets = Array.from({ length: 12 }, (_, month) => new Date(thisYear, month).getTimezoneOffset());
  if (offsets.every((offset) => offset === 0)) return true;
  const fields = cronFieldsOf(body === "@hourly" ? "0 * * * *" : body);
  if (fields === undefined) return false;
  const { minute, hour, day, month, weekday, year } = fields;
  if (![day, month, weekday, year].every(isAnyDay) || valuesIn(hour, 0, 23)?.length !== 24) return false;
  const minutes = valuesIn(minute, 0, 59);
  return offsets.every((offset) => minutes?.every((each) => minutes.includes((each + Math.abs(offset)) % 60)));
}
