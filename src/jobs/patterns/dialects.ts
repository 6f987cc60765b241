/**
 * Recognizes lines that mean something else in AWS, Quartz, a crontab or node-cron, and translates them.
 *
 * @module
 */

import { cronFieldsOf, isAnyDay, WEEKDAY_NAMES, withShortNames } from "./line.ts";
import { valuesIn, withNumbers } from "./values.ts";

/** What a line means where it seems to come from. */
export interface Reading {
  /** A sentence that names the difference. */
  readonly cause: string;
  /** The line that has that meaning here. */
  readonly meant: string;
  /** A line that has the meaning that this one has here, and no other. */
  readonly literal?: string;
}

/** Returns the other meaning of a line, if it has one. */
export function otherReading(body: string): Reading | undefined {
  return awsReading(body) ?? quartzReading(body) ?? crontabReading(body) ?? spacedStepReading(body);
}

function awsReading(body: string): Reading | undefined {
  const [, count, unit] = /^rate\( ?(\d+) ?(m|h|d)(?:inute|our|ay)s? ?\)$/iu.exec(body) ?? [];
  if (unit) return { cause: "This is a rate of AWS.", meant: `@every ${count}${unit.toLowerCase()}` };
  const inner = /^cron\( ?(.*?) ?\)$/iu.exec(body)?.[1];
  const parts = (inner ?? body).split(" ");
  const [minute, hour, day, month, weekday = "", year = ""] = parts;
  // AWS demands a "?" for one of the days. Here those fields are the hour and the month, where nobody writes one.
  if (parts.length !== 6 || (day !== "?" && weekday !== "?") || !/^(\*|\d{4})[\d,/-]*$/u.test(year)) return undefined;
  const five = [minute, hour, day, month, withQuartzNames(weekday)].join(" ").replaceAll("?", "*");
  const numbers = /\d/u.test(weekday) ? " AWS also counts weekdays from Sunday as 1." : "";
  return {
    cause: `In AWS six fields begin with the minute, but here they begin with the second.${numbers}`,
    meant: year === "*" ? five : `0 ${five} ${year}`,
    literal: body.replaceAll("?", "*"),
  };
}

function quartzReading(body: string): Reading | undefined {
  const parts = body.split(" ");
  const [, , , day, , weekday = ""] = parts;
  if (parts.length < 6 || parts.length > 7 || day !== "?") return undefined;
  const named = withQuartzNames(weekday);
  // All seven days are the same in both, but here "1/1" ends on Saturday.
  const isEveryDay = valuesIn(weekday, 1, 7)?.length === 7 && !/(?:^|,)\d+\//u.test(weekday);
  // Quartz has no day 0 and no "+".
  if (named === weekday || /(?<![\d/#])0|\+/u.test(weekday) || isEveryDay) return undefined;
  return {
    cause: "In Quartz the weekday 1 is Sunday, but here it is Monday.",
    meant: parts.with(5, named).join(" "),
    literal: parts.with(3, "*").join(" "),
  };
}

function crontabReading(body: string): Reading | undefined {
  const parts = body.split(" ");
  const [, , day = "", , weekday = ""] = parts;
  if (parts.length !== 5 || (!day.startsWith("*/") && !weekday.startsWith("*/"))) return undefined;
  const spellings = daySpellings(body);
  return spellings && {
    cause: 'In a crontab the day and the weekday must both match if one begins with "*", but here either is enough.',
    meant: spellings.both,
    literal: spellings.either,
  };
}

/**
 * Spells out each meaning of a line that restricts the day and the weekday. A line with a year has only one, because
 * the schedulers that want both to match have no such field.
 */
export function daySpellings(body: string): { both: string; either: string } | undefined {
  const parts = body.split(" ");
  const { day = "*", weekday = "*" } = cronFieldsOf(body) ?? {};
  if (parts.length === 7 || isAnyDay(day) || isAnyDay(weekday) || weekday.startsWith("+")) return undefined;
  const weekdays = valuesIn(withNumbers(withShortNames(weekday), WEEKDAY_NAMES, 0), 0, weekday.includes("/") ? 6 : 7);
  if (valuesIn(day, 1, 31)?.length === 31 && new Set(weekdays?.map((each) => each % 7)).size === 7) return undefined;
  return { both: parts.with(-1, `+${weekday}`).join(" "), either: `${parts.length === 5 ? "0 " : ""}${body} *` };
}

/** A formatter, or a comment that must not end, splits a step. The extra field would make it fire every second. */
function spacedStepReading(body: string): Reading | undefined {
  const meant = body.replaceAll(/(?<=^| )\* \/(?=\d)/gu, "*/");
  if (meant === body || cronFieldsOf(meant) === undefined) return undefined;
  return { cause: 'A space before a "/" begins a new field.', meant, literal: body.replaceAll(" /", " */") };
}

/** Names the weekdays that Quartz and AWS count from Sunday as 1. */
function withQuartzNames(weekday: string): string {
  if (weekday.toUpperCase() === "L") return "SAT";
  return weekday.replaceAll(
    /(?<![\d/#])0?([1-7])(L?)(?!\d)/giu,
    (_, day, last) => `${WEEKDAY_NAMES[day - 1]!.slice(0, 3).toUpperCase()}${last && "#L"}`,
  );
}
