/**
 * The flags of a command.
 *
 * @module
 */

import { Option } from "commander";
import { secretLinesIn } from "../../options/secret_text.ts";
import type { Headings } from "./headings.ts";
import type { Setting } from "./setting.ts";
import { flagOf, variableOf } from "./settings.ts";
import { parseAddresses, parseNames, parseSecrets } from "./values.ts";

/** Converts settings to Commander options, in the order of the help. Those without a heading come first. */
export function optionsOf(settings: readonly Setting[], headings: Headings = {}): Option[] {
  const headed: readonly string[] = Object.values(headings).flat();
  return [
    new Option("--config <file>", `YAML or JSON file with any of these options (env DEMOCRACY_CONFIG)`),
    ...settings.filter(({ name }) => !headed.includes(name)).map(optionOf),
    ...Object.entries(headings).flatMap(([heading, names]) =>
      names.flatMap((name) => settings.filter((setting) => setting.name === name))
        .map((setting) => optionOf(setting).helpGroup(heading))
    ),
  ];
}

function optionOf({ name, value, help, choices, parse, isFlagOnly }: Setting): Option {
  const source = isFlagOnly ? `ignores ${variableOf(name)} and the file` : `env ${variableOf(name)}`;
  const option = new Option(`${flagOf(name)} ${value}`, `${help} (${source})`);
  if (choices !== undefined) option.choices(choices);
  if (parse === parseSecrets) {
    // Repeated flags are parsed one by one. Joined into lines, a secret that begins with "#" would look like a comment.
    return option.argParser((text, before: string[] = []) => [...before, ...secretLinesIn(text, flagOf(name))]);
  }
  const isList = parse === parseAddresses || parse === parseNames;
  return isList
    ? option.argParser((text, before?: string) => before === undefined ? text : `${before},${text}`)
    : option;
}
