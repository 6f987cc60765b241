/**
 * The flags of a command.
 *
 * @module
 */

import { Option } from "commander";
import { secretLinesIn } from "../../options/secret_text.ts";
import type { Setting } from "./setting.ts";
import { flagOf, variableOf } from "./settings.ts";
import { parseAddresses, parseNames, parseSecrets } from "./values.ts";

/** Converts settings to Commander options. */
export function optionsOf(settings: readonly Setting[]): Option[] {
  const config = new Option("--config <file>", `YAML or JSON file with any of these options (env DEMOCRACY_CONFIG)`);
  return [
    config,
    ...settings.map(({ name, value, help, choices, parse, isFlagOnly }) => {
      const source = isFlagOnly ? `ignores ${variableOf(name)} and the file` : `env ${variableOf(name)}`;
      const option = new Option(`${flagOf(name)} ${value}`, `${help} (${source})`);
      if (choices !== undefined) option.choices(choices);
      if (parse === parseSecrets) {
        // Each flag is read alone: a secret that begins with "#" would be ambiguous beside another.
        return option.argParser((text, before: string[] = []) => [...before, ...secretLinesIn(text, flagOf(name))]);
      }
      const isList = parse === parseAddresses || parse === parseNames;
      return isList
        ? option.argParser((text, before?: string) => before === undefined ? text : `${before},${text}`)
        : option;
    }),
  ];
}
