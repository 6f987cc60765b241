/**
 * Options of shards.
 *
 * @module
 */

import { Checks, unknownOption } from "../base/checks.ts";
import { closestTo } from "../base/closest.ts";
import { BOUNDS } from "../base/limits.ts";
import { readWaits, type Waits } from "./election_options.ts";

/** Options for {@linkcode Democracy.spread}. */
export interface SpreadOptions {
  /**
   * How long a handover waits for `start` and `stop` to finish, in ms.
   *
   * @default The member's `patience`
   */
  readonly patience?: number;
  /**
   * Delay between acquiring a shard and calling `start`, in ms. See `Options.settle`.
   *
   * @default The member's `settle`
   */
  readonly settle?: number;
  /**
   * How long to wait for other members while none of these shards has an owner, in ms from the call of `spread`.
   * Members that start within that time each start only their share. A lone member waits the whole time too.
   *
   * @default 0
   */
  readonly gather?: number;
}

const OPTION_NAMES: readonly (keyof SpreadOptions)[] = ["patience", "settle", "gather"];

/** Validates the arguments of `spread`. */
export const SPREAD: Checks = new Checks("spread");

/** Validates the options of `spread`, and applies the defaults. */
export function readSpreadOptions(options: SpreadOptions, defaults: Waits): Required<SpreadOptions> {
  // Other values that are not objects only get a warning. See `ignoredOption`.
  if (options === null) throw SPREAD.wrongType("options", "an object", options);
  const { gather = 0 } = options;
  return {
    ...readWaits(options, defaults, SPREAD),
    gather: SPREAD.number("gather", gather, { min: 0, max: BOUNDS.maxTimeout, unit: "ms" }),
  };
}

/**
 * Returns a warning if an option is misspelled or misplaced. It cannot be an error, because programs for earlier
 * releases may pass anything here. The handlers may be an object with fields of its own, such as a `patience` that the
 * program also passes as the option. Their getters must not run: they may need the result of `spread`.
 */
export function ignoredOption(given: unknown, handlers: object, inForce: Required<SpreadOptions>): string | undefined {
  try {
    return findIgnored(given, handlers, inForce);
  } catch {
    // A Proxy may refuse to be inspected.
    return undefined;
  }
}

function findIgnored(given: unknown, handlers: object, inForce: Required<SpreadOptions>): string | undefined {
  const misplaced = OPTION_NAMES.find((name) => {
    const value = descriptorOf(handlers, name)?.value;
    return typeof value === "number" && value !== inForce[name] && Object(given)[name] === undefined;
  });
  if (misplaced !== undefined || typeof given !== "object") {
    return `spread() takes its options as an object in the third argument, as in { ${misplaced ?? "gather"}: 5000 }, ` +
      "and ignores them elsewhere";
  }
  const unknown = unknownOption(meantAsOptions(given ?? {}), OPTION_NAMES);
  return unknown && `spread() ignores the ${unknown}`;
}

/** Finds an own or inherited property. */
function descriptorOf(object: object | null, name: string): PropertyDescriptor | undefined {
  if (object === null) return undefined;
  return Object.getOwnPropertyDescriptor(object, name) ?? descriptorOf(Object.getPrototypeOf(object), name);
}

/** One object may serve as the handlers and as the options. Then only a number under a similar name is an option. */
function meantAsOptions(given: object): object {
  const start = descriptorOf(given, "start");
  if (typeof (start?.get ?? start?.value) !== "function") return given;
  const fields = Object.entries(Object.getOwnPropertyDescriptors(given));
  return Object.fromEntries(
    fields.filter(([name, { value }]) => typeof value === "number" && closestTo(name, OPTION_NAMES)),
  );
}
