/**
 * Options of named elections.
 *
 * @module
 */

import type { Ranking } from "../core/input.ts";
import { isPrintable } from "../base/printable.ts";
import { describe } from "../base/errors.ts";
import { BOUNDS } from "../base/limits.ts";
import { checkBoolean, checkChoice, checkKnown, checkNumber, wrongType } from "./checks.ts";

/** Options for a named election. All members should use the same values. */
export interface ElectionOptions {
  /**
   * How candidates are ranked. `"spread"` ranks them differently in each election, which distributes many elections
   * evenly. `"weight"` prefers the heaviest member.
   *
   * @default "spread"
   */
  readonly rank?: "spread" | "weight";
  /**
   * Whether leadership moves to the top-ranked member once it has been healthy for two timeouts. If `false`, the
   * current leader stays.
   *
   * @default true
   */
  readonly rebalance?: boolean;
  /**
   * Delay between winning an election and starting `lead` or `whileLeading` work, in ms. Use it for resources that
   * cannot check tokens.
   *
   * @default The member's `settle`
   */
  readonly settle?: number;
  /**
   * How long a voluntary hand-over waits for the work of `lead` and `whileLeading` to end, in ms.
   *
   * @default The member's `patience`
   */
  readonly patience?: number;
}

/** How long work waits for the lead, and the lead for work, in ms. */
export interface Waits {
  readonly settle: number;
  readonly patience: number;
}

/** Validated election options. */
export type ElectionTerms = Ranking & Waits;

/** All option names. The type keeps the list exhaustive. */
const OPTION_NAMES: { readonly [Name in keyof Required<ElectionOptions>]: true } = {
  rank: true,
  rebalance: true,
  settle: true,
  patience: true,
};

const encoder = new TextEncoder();

/**
 * Validates an election name.
 *
 * @param name The user's input.
 * @returns The name, unchanged.
 * @throws {TypeError} If it is not a nonempty, printable string.
 * @throws {RangeError} If it exceeds 64 bytes of UTF-8.
 */
export function checkElectionName(name: unknown): string {
  if (typeof name !== "string") throw new TypeError(`The name of an election must be a string, got ${describe(name)}`);
  if (name === "" || !isPrintable(name)) {
    throw new TypeError(
      `The name of an election must not be empty or contain control or format characters, got ${describe(name)}`,
    );
  }
  const { length } = encoder.encode(name);
  if (length <= BOUNDS.maxElectionBytes) return name;
  throw new RangeError(
    `The name of an election must be at most ${BOUNDS.maxElectionBytes} bytes, got ${length}: ${describe(name)}`,
  );
}

/** Validates election options. Throws a TypeError or RangeError that names the invalid option. */
export function readElectionOptions(options: ElectionOptions, defaults: Waits): ElectionTerms {
  if (typeof options !== "object" || options === null) throw wrongType("options", "an object", options);
  checkKnown(options, Object.keys(OPTION_NAMES));
  const { rank = "spread", rebalance = true } = options;
  return {
    byWeight: checkChoice("rank", rank, ["spread", "weight"]) === "weight",
    rebalances: checkBoolean("rebalance", rebalance),
    ...readWaits(options, defaults),
  };
}

/** Reads `settle` and `patience`. */
export function readWaits(given: { readonly [Name in keyof Waits]?: unknown }, defaults: Waits): Waits {
  const rules = { min: 0, max: BOUNDS.maxTimeout, unit: "ms" };
  const { settle = defaults.settle, patience } = given;
  return {
    settle: checkNumber("settle", settle, rules),
    patience: checkNumber("patience", patience ?? defaults.patience, rules),
  };
}
