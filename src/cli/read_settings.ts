/**
 * Reads the settings. Flags override environment variables, which override the configuration file.
 *
 * @module
 */

import { closestTo } from "../base/closest.ts";
import { describe } from "../errors.ts";
import { readConfig } from "./config_file.ts";
import { ALL_SETTINGS, type Environment, flagOf, type Setting, type Values, variableOf } from "./settings.ts";
import { UsageError } from "./usage_error.ts";
import { parseText } from "./values.ts";

/**
 * Returns warnings for variables that look like misspelled settings. The variables that Kubernetes injects for a
 * Service named "democracy" do not match.
 */
export function misspeltVariables(environment: Environment): readonly string[] {
  const known = ["DEMOCRACY_CONFIG", ...ALL_SETTINGS.map(({ name }) => variableOf(name))];
  const others = Object.keys(environment).filter((name) => name.startsWith("DEMOCRACY_") && !known.includes(name));
  return others.flatMap((name) => {
    const parts = known.map((each) => each.slice("DEMOCRACY_".length));
    const meant = closestTo(name.slice("DEMOCRACY_".length), parts);
    return meant === undefined ? [] : [`${name} is not a setting; did you mean DEMOCRACY_${meant}?`];
  });
}

/**
 * Merges settings from flags, environment variables and the configuration file. The file may contain settings of other
 * commands, so one file can serve all of them.
 *
 * @throws {UsageError} If a value is invalid. The message names its origin.
 */
export async function readSettings(
  settings: readonly Setting[],
  flags: Values,
  environment: Environment,
): Promise<Values> {
  const path = flags.config ?? environment.DEMOCRACY_CONFIG;
  const file = typeof path === "string" && path !== ""
    ? await readConfig(path, ALL_SETTINGS.map(({ name }) => name))
    : {};
  const values: Record<string, unknown> = {};
  for (const { name, choices, isForOther, parse = parseText } of settings) {
    const shared = [
      { label: variableOf(name), value: environment[variableOf(name)] || undefined },
      { label: `${name} in ${path}`, value: file[name] },
    ].filter(({ value }) => isForOther?.(value) !== true);
    const source = [{ label: flagOf(name), value: flags[name] }, ...shared].find(({ value }) => value !== undefined);
    if (source === undefined) continue;
    const { label, value } = source;
    const read = parse(value, label);
    if (choices?.some((choice) => choice === read) === false) {
      throw new UsageError(`${label} must be one of ${choices.join(", ")}, got ${describe(read)}`);
    }
    values[name] = read;
  }
  return values;
}
