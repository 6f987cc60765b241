/**
 * Converts the record that lists a cluster's voters to and from the text that the witness, a shared store, holds. The
 * text is one JSON object, whose first field gives the version of its format.
 *
 * @module
 */

import { ON_CHANGING } from "../base/change_advice.ts";
import { canonicalAddress } from "../base/address.ts";
import { WitnessError } from "../base/errors.ts";
import { objectIn } from "../base/json_text.ts";
import { LIMITS } from "../base/limits.ts";
import { WITNESS_FIELD } from "../contracts/store_calls.ts";
import {
  NEEDS,
  type RecordedSet,
  type RecordedVoter,
  type Waiter,
  type WitnessRecord,
} from "../core/message/record.ts";
import { textBytes } from "../core/message/size.ts";
import { flawIn } from "./record.ts";

const RECORD_FORMAT = 1;
const BOOT = /^(?!0{16})[0-9a-f]{16}$/u;
const KEY = /^[0-9a-f]{64}$/u;
const DELETE = "Stop all members, delete the record, and start them again";

/** What a witness stores. */
export interface Stored {
  readonly record: WitnessRecord;
  /** 64 hex digits that members use as their secret if they find each other through the witness, without `peers`. */
  readonly key: string | undefined;
}

/** Returns the text to store. The fields are written in a fixed order, so equal records always give equal texts. */
export function formatRecord(
  { record: { lineage, version, notice, stood, waiter, floor, outage, sets, ended }, key }: Stored,
): string {
  const texts = sets.map(({ number, timeout, outage, voters }) => ({
    number,
    timeout,
    outage,
    voters: voters.map(voterJson),
  }));
  return JSON.stringify({
    [WITNESS_FIELD]: RECORD_FORMAT,
    lineage,
    version,
    notice,
    stood,
    waiter: waiter && { ...voterJson(waiter), has: waiter.has, isRefused: waiter.isRefused },
    floor,
    outage,
    sets: texts,
    ended,
    key,
  });
}

function voterJson({ address, boot, place }: RecordedVoter): object {
  return { address, boot, place: place || undefined };
}

/**
 * Parses the text that is stored for `cluster`, or throws a WitnessError. The error's message never quotes the text,
 * because the text may contain the secret `key`.
 */
export function parseRecord(text: string, cluster: string): Stored {
  const fail = (what: string, advice: string): never => {
    throw new WitnessError(`The witness's record ${JSON.stringify(cluster)} ${what}, and is left as it is. ${advice}`);
  };
  const foreign = `Give this cluster another "cluster" or another witness. ${ON_CHANGING.cluster}`;
  if (text.length > LIMITS.recordBytes || textBytes(text) > LIMITS.recordBytes) {
    fail(`has more than ${LIMITS.recordBytes} bytes, so it is not Democracy's`, foreign);
  }
  const json = objectIn(text);
  if (json === undefined && (text.includes(WITNESS_FIELD) || text.trim() === "")) {
    fail("is damaged: it is not JSON", DELETE);
  }
  const format = json?.[WITNESS_FIELD] ?? fail("is not Democracy's", foreign);
  if (Number.isSafeInteger(format) && Number(format) > RECORD_FORMAT) {
    fail(`has format ${format}, but this version reads only format ${RECORD_FORMAT}`, "Upgrade this member");
  }
  try {
    field(json, WITNESS_FIELD, (value) => value === RECORD_FORMAT);
    const record = recordIn(json);
    const flaw = flawIn(record);
    if (flaw !== undefined) throw new RangeError(flaw);
    return { record, key: field(json, "key", (value) => value === undefined || matches(KEY, value)) };
  } catch (error) {
    return fail(`is damaged: ${(error as Error).message}`, DELETE);
  }
}

function recordIn(json: unknown): WitnessRecord {
  const stood = field<number | undefined>(json, "stood", (value) => value === undefined || isCount(value));
  const { waiter } = Object(json);
  return {
    lineage: field(json, "lineage", isBoot),
    version: field(json, "version", isCount),
    notice: field(json, "notice", isBoolean),
    ...stood !== undefined && { stood },
    ...waiter !== undefined && { waiter: waiterIn(waiter) },
    floor: field(json, "floor", isCount),
    outage: field(json, "outage", Number.isFinite),
    sets: field<unknown[]>(json, "sets", Array.isArray).map(setIn),
    ended: field(json, "ended", (value) => Array.isArray(value) && value.every(isBoot)),
  };
}

function setIn(json: unknown): RecordedSet {
  return {
    number: field(json, "number", isCount),
    timeout: field(json, "timeout", Number.isFinite),
    outage: field(json, "outage", Number.isFinite),
    voters: field<unknown[]>(json, "voters", Array.isArray).map(voterIn),
  };
}

function voterIn(json: unknown): RecordedVoter {
  return {
    address: field(json, "address", (value) => typeof value === "string" && canonicalAddress(value) === value),
    boot: field(json, "boot", isBoot),
    place: field<string | undefined>(json, "place", (value) => value === undefined || isBoot(value)) ?? "",
  };
}

function waiterIn(json: unknown): Waiter {
  return {
    ...voterIn(json),
    has: field(json, "has", (value) => NEEDS.some((need) => need === value)),
    isRefused: field(json, "isRefused", isBoolean),
  };
}

function field<Value>(json: unknown, name: string, isValid: (value: unknown) => boolean): Value {
  const value = Object(json)[name];
  if (isValid(value)) return value;
  throw new TypeError(`"${name}" is ${value === undefined ? "missing" : "invalid"}`);
}

function matches(pattern: RegExp, value: unknown): boolean {
  return typeof value === "string" && pattern.test(value);
}

function isBoot(value: unknown): boolean {
  return matches(BOOT, value);
}

function isBoolean(value: unknown): boolean {
  return typeof value === "boolean";
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}
