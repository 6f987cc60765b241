/**
 * Recognizes common mistakes in an invalid cron line, and suggests the corrected line.
 *
 * @module
 */

import type { Reading } from "./dialects.ts";
import { intervalIn } from "./interval_text.ts";
import { MONTH_NAMES, WEEKDAY_NAMES, withShortNames } from "./line.ts";
import { withNumbers } from "./values.ts";

/** The first and the last value of each field, from the second to the weekday. */
const FIELD_ENDS = [[0, 59], [0, 59], [0, 23], [1, 31], [1, 12], [0, 6]] as const;
const FIELD_START = /^(?:[\d*?+,-]|\/\d|(?:sun|mon|tue|wed|thu|fri|sat)L?\b)/iu;

/** Returns the slip in a line, if it is a known one. The mended line may still be invalid. */
export function slipIn(body: string): Reading | undefined {
  const value = /^(?:- )?(?:schedule|cron) ?[:=] ?(.+)$/iu.exec(body)?.[1];
  if (value) return { cause: "The name of the setting is part of the text.", meant: value };
  const unquoted = /^["'`\p{Pi}\p{Pf}„‚](.*)["'`\p{Pi}\p{Pf}]$/u.exec(body)?.[1];
  if (unquoted) return { cause: "The quotes are part of the text.", meant: unquoted.trim() };
  const plain = body.replaceAll(/[\p{Pd}−]/gu, "-").replaceAll(/[∗＊]/gu, "*").replaceAll(/\p{Cf}/gu, "");
  if (plain !== body) return { cause: "It has a typographic or an invisible character.", meant: plain };
  const [, line, zone] = /^(.+) (UTC|[A-Z][a-z]+\/[A-Z][\w/+-]+)$/u.exec(body) ?? [];
  if (zone) return { cause: "A time zone comes first.", meant: `CRON_TZ=${zone} ${line}` };
  const beforeCommand = withoutCommand(body);
  if (beforeCommand) return { cause: "A pattern has no command or comment.", meant: beforeCommand };
  const joined = body.replaceAll(/ ?([,-]) ?/gu, "$1");
  if (joined !== body) return { cause: "A list or a range has no spaces.", meant: joined };
  const [, hour, minute] = /^(\d\d?):(\d\d)$/u.exec(body) ?? [];
  if (hour) return { cause: "This is a time of day.", meant: `${Number(minute)} ${Number(hour)} * * *` };
  const interval = `@every ${body.replace(/^@?every ?/iu, "")}`;
  if (intervalIn(interval) !== undefined) return { cause: 'An interval begins with "@every".', meant: interval };
  return longStep(body) ?? backwardRange(body);
}

/** Cuts a crontab's command or comment off a line. A single plain word stays, because it may be a misspelt weekday. */
function withoutCommand(body: string): string | undefined {
  const parts = body.split(" ");
  const count = (body.startsWith("@") ? [1] : [5, 6, 7]).find((count) => {
    const rest = withShortNames(parts.slice(count).join(" "));
    return !FIELD_START.test(rest) && /^#|[ ./$_][a-z]| .*[a-z]/iu.test(rest);
  });
  return count === undefined ? undefined : parts.slice(0, count).join(" ");
}

function longStep(body: string): Reading | undefined {
  const shapes = [
    [/^[*0]\/(\d+)( \*){5}$/u, "s"],
    [/^(?:0 )?[*0]\/(\d+)( \*){4}$/u, "m"],
    [/^(?:0 ){1,2}[*0]\/(\d+)( \*){3}$/u, "h"],
    [/^(?:0 ){2,3}[*1]\/(\d+)( \*){2}$/u, "d"],
  ] as const;
  for (const [shape, unit] of shapes) {
    const step = shape.exec(body)?.[1];
    if (step) return { cause: "A step cannot be longer than its field.", meant: `@every ${step}${unit}` };
  }
  return undefined;
}

function backwardRange(body: string): Reading | undefined {
  const parts = withShortNames(body).split(" ");
  const mended = parts.map((field, index) => {
    const position = parts.length === 5 ? index + 1 : index;
    const [min, max] = FIELD_ENDS[position] ?? [];
    const names = position === 4 ? MONTH_NAMES : position === 5 ? WEEKDAY_NAMES : [];
    if (min === undefined || max === undefined) return field;
    return field.replaceAll(/(?<=^|,)(\w+)-(\w+)(?=,|$)/gu, (range, from, to) => {
      const [first = NaN, last = NaN] = [from, to].map((end) => Number(withNumbers(end, names, min)));
      if (!(first > last) || /^sun$/iu.test(to)) return range;
      const spell = (value: number): string =>
        /^\d/u.test(from) ? String(value) : names[value - min]!.slice(0, 3).toUpperCase();
      return `${first >= max ? from : `${from}-${spell(max)}`},${last === min ? to : `${spell(min)}-${to}`}`;
    });
  });
  const meant = mended.join(" ");
  return meant === parts.join(" ") ? undefined : { cause: "A range cannot wrap around.", meant };
}
