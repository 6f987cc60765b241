/**
 * Recognizes lines that mean something else in AWS, Quartz, a crontab or node-cron, and translates them.
 *
 * @module
 */

import { cronFieldsOf, isAnyDay, WEEKDAY_NAMES, withShortNames } from "./line.ts";
import { valuesIn, withNumbers } from "./values.ts";

/** What a cron line means in the scheduler for which it seems to be written. */
export interface Reading {
  /** A sentence that names the difference. */
  readonly cause: string;
  /** What the author probably meant, rewritten in this library's syntax. */
  readonly meant: string;
  /** An unambiguous spelling of what the original line means in this library. */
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
  // AWS demands a "?" for the day or the weekday. In this library's six fields, those positions are the hour and the
  // month, where nobody writes a "?". So it identifies a line of AWS.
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
  // A field that covers all seven days means the same in Quartz and here. An open step such as "1/1" is the exception,
  // because here it runs from Monday to Saturday.
  const isEveryDay = valuesIn(weekday, 1, 7)?.length === 7 && !/(?:^|,)\d+\//u.test(weekday);
  // A weekday with a 0 or a "+" cannot come from Quartz, which has neither.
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
 * For a line that restricts both the day and the weekday, returns one spelling in which both must match, and one in
 * which either is enough. A line with a year is not ambiguous, because the schedulers that need both have no year
 * field.
 */
export function daySpellings(body: string): { both: string; either: string } | undefined {
  const parts = body.split(" ");
  const { day = "*", weekday = "*" } = cronFieldsOf(body) ?? {};
  if (parts.length === 7 || isAnyDay(day) || isAnyDay(weekday) || weekday.startsWith("+")) return undefined;
  const weekdays = valuesIn(withNumbers(withShortNames(weekday), WEEKDAY_NAMES, 0), 0, weekday.includes("/") ? 6 : 7);
  if (valuesIn(day, 1, 31)?.length === 31 && new Set(weekdays?.map((each) => each % 7)).size === 7) return undefined;
  return { both: parts.with(-1, `+${weekday}`).join(" "), either: `${parts.length === 5 ? "0 " : ""}${body} *` };
}

/**
 * Recognizes a step with a space between its star and its slash, as a formatter writes it, or an author who must not
 * end a block comment. The space adds a field, so the line would fire every second.
 */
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
