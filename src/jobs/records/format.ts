/**
 * Checks the JSON texts that jobs store. The first field of each names its kind, and gives the version of its format.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";
import { LIMITS } from "../../base/limits.ts";

/** Tells whether a value is valid. */
export type Check = (value: unknown) => boolean;

/** The highest time that a `Date` can hold, in ms. */
const LATEST_DATE = 8.64e15;

const blanks = new WeakMap<object, Record<string, unknown>>();

/**
 * Parses a stored text, and returns the fields that `checks` names. The JSON field `field` marks the kind of text, and
 * holds the version of its format. Throws a JobError if the text is damaged, of another kind, or newer than `newest`.
 */
export function parseStored<Parsed>(
  text: string,
  key: string,
  { field, newest }: { field: string; newest: number },
  checks: Record<string, Check>,
): Parsed {
  const fail = (what: string): never => {
    throw new JobError(`The job record ${JSON.stringify(key)} ${what}, and is left as it is`);
  };
  let json: Record<string, unknown> = {};
  try {
    if (text.length <= LIMITS.recordBytes) json = Object(JSON.parse(text.trim()));
  } catch {
    fail("is damaged: it is not JSON");
  }
  const format = json[field] ?? fail("is not Democracy's");
  if (isWhole(format) && Number(format) > newest) fail(`has format ${format}, which needs a newer version`);
  if (!isWhole(format) || format === 0) fail(`is damaged: "${field}" is invalid`);
  const parsed = { ...blankOf(checks) };
  for (const name in checks) {
    if (!checks[name]!(parsed[name] = json[name])) fail(`is damaged: "${name}" is invalid`);
  }
  return parsed as Parsed;
}

/**
 * Returns an object with the checked fields, all undefined. V8 keeps its copies compact, whereas an object that gets
 * many fields one by one becomes a hash table, which is several times as large and slow to spread.
 */
function blankOf(checks: Record<string, Check>): Record<string, unknown> {
  if (!blanks.has(checks)) blanks.set(checks, Object.fromEntries(Object.keys(checks).map((name) => [name, undefined])));
  return blanks.get(checks)!;
}

/** Whether a text is of the kind that `field` names. It may be damaged all the same. */
export function isOfKind(text: string, field: string): boolean {
  return text.startsWith(`{"${field}":`);
}

/** Parses a text whose key is unknown. Returns undefined if it is of another kind, or cannot be read. */
export function parseIfKind<Parsed>(
  text: string,
  field: string,
  parse: (text: string, key: string) => Parsed,
): Parsed | undefined {
  try {
    return isOfKind(text, field) ? parse(text, "") : undefined;
  } catch {
    return undefined;
  }
}

export function shaped(checks: Record<string, Check>): Check {
  const names = Object.keys(checks);
  return (value) => names.every((name) => checks[name]!(Object(value)[name]));
}

export function orNull(check: Check): Check {
  return (value) => value === null || check(value);
}

export function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

export function isText(value: unknown): boolean {
  return typeof value === "string";
}

export function isWhole(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

export function isTime(value: unknown): boolean {
  return isWhole(value) && Number(value) <= LATEST_DATE;
}

export function isTrue(value: unknown): boolean {
  return value === true;
}

export function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check);
}
