/**
 * Validators for single options. Each returns the typed value or throws a descriptive error.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import { closestTo } from "../base/closest.ts";
import { isPrintable } from "../base/printable.ts";
import { millisecondsIn } from "./duration_text.ts";
import { numberIn } from "./typed_text.ts";

const encoder = new TextEncoder();

/** Creates a TypeError for an option. */
export function wrongType(name: string, must: string, value: unknown): TypeError {
  return new TypeError(`Cannot join: "${name}" must be ${must}, got ${describe(value)}`);
}

/** Creates a TypeError for an option that is not a number. Text, as from `process.env`, gets the way to convert it. */
export function notNumber(name: string, must: string, value: unknown): TypeError {
  const error = wrongType(name, must, value);
  const meant = typeof value === "string" ? numberIn(value) ?? millisecondsIn(value) : undefined;
  return meant === undefined ? error : new TypeError(`${error.message}, which is text; pass the number ${meant}`);
}

/** Creates a RangeError for an option. */
export function outOfRange(name: string, must: string, value: unknown): RangeError {
  return new RangeError(`Cannot join: "${name}" must be ${must}, got ${describe(value)}`);
}

/** Constraints on a number. */
export interface NumberRules {
  readonly min: number;
  readonly max: number;
  /** The unit shown in errors, such as `ms` or `bytes`. */
  readonly unit?: string;
  /** Whether the number must be an integer. */
  readonly whole?: boolean;
}

/** Validates a number. Throws a TypeError for other types and a RangeError if it is out of range. */
export function checkNumber(name: string, value: unknown, rules: NumberRules): number {
  const unit = rules.unit === undefined ? "" : ` ${rules.unit}`;
  const kind = rules.whole === true ? "a whole number" : "a number";
  if (typeof value !== "number") throw notNumber(name, `${kind}${unit === "" ? "" : ` of${unit}`}`, value);
  const inside = value >= rules.min && value <= rules.max;
  if (!inside || (rules.whole === true && !Number.isInteger(value))) {
    throw outOfRange(name, `${kind} from ${rules.min} to ${rules.max}${unit}`, value);
  }
  return value;
}

/** Validates a boolean. Throws a TypeError for anything else. */
export function checkBoolean(name: string, value: unknown): boolean {
  if (typeof value === "boolean") return value;
  throw wrongType(name, typeof value === "string" ? "true or false, not text" : "true or false", value);
}

/** Validates a nonempty, printable string. Throws a RangeError if it is too long and a TypeError otherwise. */
export function checkText(name: string, value: unknown, maxBytes: number): string {
  if (typeof value !== "string") throw wrongType(name, "a string", value);
  if (value === "") throw new TypeError(`Cannot join: "${name}" must not be empty`);
  if (/\p{Surrogate}/u.test(value)) throw wrongType(name, "well-formed text, without lone surrogates", value);
  if (!isPrintable(value)) throw wrongType(name, "text without control and format characters", value);
  const { length } = encoder.encode(value);
  if (length > maxBytes) {
    throw new RangeError(`Cannot join: "${name}" must be at most ${maxBytes} bytes long, got ${length} bytes`);
  }
  return value;
}

/** Validates a choice among fixed strings. Throws a TypeError for anything else. */
export function checkChoice<Choice extends string>(name: string, value: unknown, choices: readonly Choice[]): Choice {
  const found = choices.find((choice) => choice === value);
  if (found === undefined) throw wrongType(name, choices.map((choice) => `"${choice}"`).join(" or "), value);
  return found;
}

/**
 * Rejects unknown properties, because a misspelled option would silently do nothing. The TypeError suggests the closest
 * known name, if any.
 */
export function checkKnown(options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    if (known.includes(name)) continue;
    const closest = closestTo(name, known);
    const hint = closest === undefined ? `expected one of ${known.join(", ")}` : `did you mean "${closest}"?`;
    throw new TypeError(`Cannot join: unknown option ${describe(name)}; ${hint}`);
  }
}
