/**
 * Settings that a member and `democracy manifests` read alike.
 *
 * @module
 */

import { listOf } from "./setting.ts";
import { parseBoolean, parseDuration } from "./values.ts";
import { parseWitness } from "./witness_choice.ts";

type WitnessName = "witness" | "outage" | "patient";

/** `interval` and `timeout`. */
export const PACE_SETTINGS = listOf([
  { name: "interval", value: "<duration>", help: "time between heartbeats; default 200ms", parse: parseDuration },
  { name: "timeout", value: "<duration>", help: "length of a lease; default 1s", parse: parseDuration },
]);

/** Returns `witness`, `outage` and `patient` with a command's own help. */
export function witnessSettings(help: Readonly<Record<WitnessName, string>>) {
  return listOf([
    { name: "witness", value: "[where]", help: help.witness, parse: parseWitness },
    {
      name: "outage",
      value: "<duration>",
      help: `${help.outage}; default 15s, or 2m once settled on several machines, and more with a long timeout`,
      parse: parseDuration,
    },
    { name: "patient", value: "[boolean]", help: help.patient, parse: parseBoolean },
  ]);
}
