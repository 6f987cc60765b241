/**
 * The abbreviations that runtimes accept as time zones. Node and Deno know all of these, and Bun only `EST` and `MST`.
 * Names such as `CET` and `HST` are not listed, because every runtime reads them as they are meant.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import type { Checks } from "../../base/checks.ts";
import { describe } from "../../base/errors.ts";

interface Abbreviation {
  /** The zone that Node and Deno read it as. */
  readonly zone: string;
  /** The zones that people usually mean by it, if `zone` is not the most common one. */
  readonly meant?: readonly string[];
}

const ABBREVIATIONS: ReadonlyMap<string, Abbreviation> = new Map(Object.entries({
  ACT: { zone: "Australia/Darwin", meant: ["Australia/Sydney", "Australia/Adelaide", "America/Rio_Branco"] },
  AET: { zone: "Australia/Sydney" },
  AGT: { zone: "America/Argentina/Buenos_Aires" },
  ART: { zone: "Africa/Cairo", meant: ["America/Argentina/Buenos_Aires"] },
  AST: { zone: "America/Anchorage", meant: ["America/Halifax", "America/Puerto_Rico", "Asia/Riyadh"] },
  BET: { zone: "America/Sao_Paulo" },
  BST: { zone: "Asia/Dhaka", meant: ["Europe/London"] },
  CAT: { zone: "Africa/Maputo" },
  CNT: { zone: "America/St_Johns" },
  CST: { zone: "America/Chicago" },
  CTT: { zone: "Asia/Shanghai" },
  EAT: { zone: "Africa/Nairobi" },
  ECT: { zone: "Europe/Paris", meant: ["America/Guayaquil"] },
  // Panama and Phoenix have no daylight saving time, so a job for New York or Denver would be an hour late all summer.
  EST: { zone: "America/Panama", meant: ["America/New_York"] },
  IET: { zone: "America/Indiana/Indianapolis" },
  IST: { zone: "Asia/Kolkata" },
  JST: { zone: "Asia/Tokyo" },
  MIT: { zone: "Pacific/Apia", meant: ["Pacific/Marquesas", "Pacific/Midway"] },
  MST: { zone: "America/Phoenix", meant: ["America/Denver"] },
  NET: { zone: "Asia/Yerevan" },
  NST: { zone: "Pacific/Auckland", meant: ["America/St_Johns"] },
  PLT: { zone: "Asia/Karachi" },
  PNT: { zone: "America/Phoenix" },
  PRT: { zone: "America/Puerto_Rico" },
  PST: { zone: "America/Los_Angeles" },
  SST: { zone: "Pacific/Guadalcanal", meant: ["Pacific/Pago_Pago", "Asia/Singapore"] },
  VST: { zone: "Asia/Ho_Chi_Minh" },
}));

/** Returns the zone that an abbreviation is read as, which every runtime knows. Returns any other name as it is. */
export function withoutAbbreviation(name: string): string {
  return ABBREVIATIONS.get(name.toUpperCase())?.zone ?? name;
}

/** Throws a RangeError if `value` is an abbreviation that is read as another place than it usually means. */
export function checkAbbreviation(checks: Checks, label: string, value: unknown): void {
  const found = typeof value === "string" ? ABBREVIATIONS.get(value.trim().toUpperCase()) : undefined;
  if (found?.meant === undefined) return;
  const must = `the name of a place, such as ${found.meant.map((zone) => describe(zone)).join(" or ")}`;
  throw new RangeError(
    `${checks.outOfRange(label, must, value).message}, which is read as ${found.zone}. If the schedule has run ` +
      `before, ${describe(found.zone)} keeps its times and is safe in a rolling deploy. Another zone moves them. ` +
      ON_CHANGING.pattern,
  );
}
