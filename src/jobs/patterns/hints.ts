/**
 * Tells the author of a line what is wrong with it, and what to write.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import { escapeUnprintable } from "../../base/printable.ts";
import { cronTimes } from "./cron_times.ts";
import { otherReading, type Reading } from "./dialects.ts";
import { isInterval } from "./interval_text.ts";
import { intervalTimes } from "./interval_times.ts";
import { cronFieldsOf, lineOf, singleSpaced } from "./line.ts";
import { slipIn } from "./slips.ts";
import { wordsOf } from "./words.ts";

/** How many slips and translations one hint may combine, as for a line of AWS in quotes. */
const MOST_MENDS = 3;

/** Returns sentences with the line that the author probably wants, or undefined if there is no such line. */
export function hintFor(pattern: string, timezone: string): string | undefined {
  const { body } = lineOf(pattern);
  const prefix = singleSpaced(pattern).slice(0, -body.length);
  const readings: Reading[] = [];
  for (let line = body; readings.length < MOST_MENDS;) {
    const reading = otherReading(line) ?? (isReadable(line) ? undefined : slipIn(line));
    if (reading === undefined) break;
    readings.push(reading);
    line = reading.meant;
  }
  const [meant, literal] = [readings.at(-1)?.meant, readings[0]?.literal];
  if (meant === undefined || !isReadable(meant)) return undefined;
  const offer = (line: string): string => `${describe(prefix + line)}: ${wordsOf(line, timezone)}.`;
  const sentences = [...readings.map(({ cause }) => cause), `You probably want ${offer(meant)}`];
  if (literal !== undefined && isReadable(literal)) sentences.push(`Otherwise write ${offer(literal)}`);
  return sentences.join(" ");
}

/** Says why croner has refused a pattern. */
export function faultIn(body: string, error: unknown): string {
  const { message, field } = Object(error);
  const fields = cronFieldsOf(body);
  if (body.toLowerCase() === "@reboot") return "a cluster has no reboot; call the work at the start, or use runOnce";
  if (/^@\S*$/u.test(body)) return "the names are @hourly, @daily, @midnight, @weekly, @monthly, @yearly and @annually";
  if (fields === undefined) return `it needs 5 to 7 fields, and has ${body === "" ? 0 : body.split(" ").length}`;
  const name = field === "dayOfWeek" ? "weekday" : field;
  const value: string | undefined = Reflect.get(fields, name);
  const reason = /^H\b/u.test(value ?? "")
    ? "Jenkins's H is not supported; choose a number"
    : /illegal characters/u.test(message)
    ? "it has a character or a name that this field cannot have"
    : escapeUnprintable(String(message).replace(/^CronPattern: (Syntax error, )?|\.$/gu, ""));
  return value === undefined ? reason : `the ${name} is ${describe(value)}: ${reason}`;
}

function isReadable(body: string): boolean {
  try {
    return (isInterval(body) ? intervalTimes(body) : cronTimes(body, "UTC")) !== undefined;
  } catch {
    return false;
  }
}
