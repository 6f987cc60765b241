/**
 * Validators for the application's arguments. Each returns the typed value or throws a descriptive error.
 *
 * @module
 */

import { closestTo } from "./closest.ts";
import { millisecondsIn } from "./duration_text.ts";
import { describe } from "./errors.ts";
import { isPrintable } from "./printable.ts";
import { likelyCauseOf, numberIn } from "./typed_text.ts";

const encoder = new TextEncoder();

/** Constraints on a number. */
export interface NumberRules {
  readonly min: number;
  readonly max: number;
  /** The unit shown in errors, such as `ms` or `bytes`. */
  readonly unit?: string;
  /** Whether the number must be an integer. */
  readonly whole?: boolean;
}

/** Validates the arguments of one action. */
export class Checks {
  readonly #action: string;

  /** Every error begins with "Cannot" and `action`. */
  constructor(action: string) {
    this.#action = action;
  }

  /**
   * Builds an error message with the common prefix. Use it where `wrongType` and `outOfRange` do not fit, for instance
   * because they would quote a secret.
   */
  message(problem: string): string {
    return `Cannot ${this.#action}: ${problem}`;
  }

  wrongType(name: string, must: string, value: unknown, hint: string = ""): TypeError {
    return new TypeError(this.message(`"${name}" must be ${must}, got ${describe(value)}${hint}`));
  }

  outOfRange(name: string, must: string, value: unknown): RangeError {
    return new RangeError(this.message(`"${name}" must be ${must}, got ${describe(value)}`));
  }

  /**
   * Creates a TypeError for a value that is not a number. If the value is a string that holds a number or a duration,
   * as from `process.env`, the message says which number to pass.
   */
  notNumber(name: string, must: string, value: unknown): TypeError {
    const meant = typeof value === "string" ? numberIn(value) ?? millisecondsIn(value) : undefined;
    const hint = meant === undefined ? likelyCauseOf(value) : `, which is text; pass the number ${meant}`;
    return this.wrongType(name, must, value, hint);
  }

  /** Validates a number. Throws a TypeError for other types and a RangeError if it is out of range. */
  number(name: string, value: unknown, rules: NumberRules): number {
    const unit = rules.unit === undefined ? "" : ` ${rules.unit}`;
    const kind = rules.whole === true ? "a whole number" : "a number";
    if (typeof value !== "number") throw this.notNumber(name, `${kind}${unit === "" ? "" : ` of${unit}`}`, value);
    const inside = value >= rules.min && value <= rules.max;
    if (!inside || (rules.whole === true && !Number.isInteger(value))) {
      throw this.outOfRange(name, `${kind} from ${rules.min} to ${rules.max}${unit}`, value);
    }
    return value;
  }

  /** Validates a boolean. Throws a TypeError for anything else. */
  boolean(name: string, value: unknown): boolean {
    if (typeof value === "boolean") return value;
    throw this.wrongType(name, typeof value === "string" ? "true or false, not text" : "true or false", value);
  }

  /** Validates a nonempty, printable string. Throws a RangeError if it is too long and a TypeError otherwise. */
  text(name: string, value: unknown, maxBytes: number): string {
    if (typeof value !== "string") throw this.wrongType(name, "a string", value);
    if (value === "") throw new TypeError(this.message(`"${name}" must not be empty`));
    if (/\p{Surrogate}/u.test(value)) throw this.wrongType(name, "well-formed text, without lone surrogates", value);
    if (!isPrintable(value)) throw this.wrongType(name, "text without control and format characters", value);
    const { length } = encoder.encode(value);
    if (length <= maxBytes) return value;
    throw new RangeError(this.message(`"${name}" must be at most ${maxBytes} bytes long, got ${length} bytes`));
  }

  /** Validates a choice among fixed strings. Throws a TypeError for anything else. */
  choice<Choice extends string>(name: string, value: unknown, choices: readonly Choice[]): Choice {
    const found = choices.find((choice) => choice === value);
    if (found !== undefined) return found;
    const quoted = choices.map((choice) => `"${choice}"`);
    throw this.wrongType(name, `${quoted.slice(0, -1).join(", ")} or ${quoted.at(-1)}`, value, likelyCauseOf(value));
  }

  /** Throws a TypeError unless the value is a function. */
  callable(name: string, value: unknown): void {
    if (typeof value !== "function") throw this.wrongType(name, "a function", value);
  }

  /** Throws a TypeError unless the value is an object. */
  object(name: string, value: unknown): void {
    if (typeof value !== "object" || value === null) throw this.wrongType(name, "an object", value);
  }

  /**
   * Rejects unknown properties, because a misspelled option would silently do nothing. The TypeError suggests the name
   * that `synonyms` gives, or else the closest known one, if any.
   */
  known(options: object, known: readonly string[], synonyms?: ReadonlyMap<string, string>): void {
    const name = Object.keys(options).find((each) => !known.includes(each));
    if (name === undefined) return;
    const meant = synonyms?.get(name) ?? closestTo(name, known);
    const hint = meant === undefined ? `expected one of ${known.join(", ")}` : `did you mean "${meant}"?`;
    throw new TypeError(this.message(`unknown option ${describe(name)}; ${hint}`));
  }
}

/** Validates the options of a member, and of its witness. */
export const JOIN: Checks = new Checks("join");
