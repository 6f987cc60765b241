/**
 * Reads the pattern and the time zone that a program declares. That is stricter than reading a record, which must open
 * whatever zone it has.
 *
 * @module
 */

import { DECLARE } from "../options.ts";
import { checkAbbreviation } from "../patterns/abbreviations.ts";
import { isInterval } from "../patterns/interval_text.ts";
import { lineOf } from "../patterns/line.ts";
import { Firings } from "../rules/firings.ts";

/** Throws a TypeError or a RangeError if the pattern or the time zone is invalid, or if the zone misleads. */
export function declaredFirings(pattern: unknown, timezone: unknown): Firings {
  const firings = new Firings(pattern, timezone);
  const { zone, body } = lineOf(firings.pattern);
  // An interval fires at the same times in every zone.
  if (!isInterval(body)) checkAbbreviation(DECLARE, zone === undefined ? "timezone" : "CRON_TZ", firings.timezone);
  return firings;
}
