/**
 * The names of time zones, in a job's arguments and in the environment.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import { optionalVariable } from "../../base/permission.ts";
import { DECLARE } from "../options.ts";
import { withoutAbbreviation } from "./abbreviations.ts";
import { Recent } from "../../base/recent.ts";

const UTC_ALIAS = /^(?:(?:Etc\/)?(?:UTC|UCT|GMT|Greenwich|Universal|Zulu|Z)(?:[+-]?0+(?::00)*)?)?$/iu;

/** Caches the canonical names of time zones, because asking Intl is slow. */
const canonicalZones = new Recent<string>(1024);

/** A variable that names a time zone. */
export interface ZoneVariable {
  readonly variable: string;
  readonly value: string;
  /** The name to give to a job, unless the value is a rule such as `JST-9`, or an abbreviation such as `BST`. */
  readonly zone: string | undefined;
}

/** Returns the zone that a line or an option names, and otherwise UTC. Throws a TypeError or a RangeError. */
export function chooseZone(ofLine: string | undefined, option: unknown): string {
  const given = option === undefined ? undefined : checkZone("timezone", option);
  if (ofLine === undefined) return given ?? "UTC";
  const zone = checkZone("CRON_TZ", ofLine);
  if (given === undefined || canonicalZone(given) === canonicalZone(zone)) return zone;
  throw DECLARE.outOfRange("timezone", `left out, because the pattern names ${describe(zone)}`, option);
}

/** Returns the variable by which cron would choose its zone, unless that is UTC. */
export function zoneVariable(): ZoneVariable | undefined {
  for (const variable of ["CRON_TZ", "TZ"]) {
    const value = optionalVariable(variable)?.trim();
    if (!value) continue;
    const path = value.replace(/^:/u, "");
    const name = path === "/etc/localtime"
      ? new Intl.DateTimeFormat().resolvedOptions().timeZone ?? ""
      : path.replace(/^.*\/zoneinfo\//u, "");
    if (UTC_ALIAS.test(name)) return undefined;
    return { variable, value, zone: withoutAbbreviation(name) === name ? canonicalZone(name) && name : undefined };
  }
  return undefined;
}

function checkZone(label: string, value: unknown): string {
  const must = 'the name of a time zone such as "Europe/Berlin"';
  if (typeof value !== "string") throw DECLARE.wrongType(label, must, value);
  if (canonicalZone(value.trim()) === undefined) throw DECLARE.outOfRange(label, must, value);
  return value.trim();
}

function canonicalZone(name: string): string | undefined {
  const timeZone = withoutAbbreviation(name);
  if (timeZone === "UTC") return timeZone;
  try {
    return canonicalZones.get(timeZone, () => new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone);
  } catch {
    return undefined;
  }
}
