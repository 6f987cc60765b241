/**
 * Validates the argument of `FakeDemocracy.updateWitness`, by which a test sets the reported state of the witness.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import type { WitnessInfo } from "../ipc/quorum.ts";

/** The fields that cannot be null. */
const NEVER_NULL = ["isAway", "outage", "outageReason"];

const TYPES: Readonly<Record<keyof WitnessInfo, string>> = {
  isAway: "boolean",
  error: "string",
  lastContact: "number",
  lastsUntil: "number",
  version: "number",
  outage: "number",
  outageReason: "string",
  waitsFor: "string",
  waitsUntil: "number",
};

/** Returns the changes without those that are undefined. Throws a TypeError for an unknown field or a wrong type. */
export function readWitnessChanges(changes: Partial<WitnessInfo>): Partial<WitnessInfo> {
  const entries = Object.entries(changes).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if (!Object.hasOwn(TYPES, name)) {
      throw new TypeError(`Cannot update the witness: it has no field ${describe(name)}`);
    }
    const expected = TYPES[name as keyof WitnessInfo];
    const actual = typeof value;
    if (actual === expected || (value === null && !NEVER_NULL.includes(name))) continue;
    throw new TypeError(`Cannot update the witness: "${name}" must be a ${expected}, got ${describe(value)}`);
  }
  return Object.fromEntries(entries);
}
