/**
 * The description of one setting.
 *
 * @module
 */

import type { Warn } from "./values.ts";

/** One setting of a command. */
export interface Setting<Name extends string = string> {
  /** The key in the configuration file. The flag and variable names derive from it. */
  readonly name: Name;
  /** The value placeholder in the help. Square brackets mean that the bare flag is `true`. */
  readonly value: string;
  readonly help: string;
  /** The allowed values, if they are a fixed set. */
  readonly choices?: readonly string[];
  /** Parses a string or a value from the file. The library validates the result. Defaults to `parseText`. */
  readonly parse?: (value: unknown, label: string, warn: Warn) => unknown;
  /**
   * Whether a variable that holds just two quotes, `""`, counts as a value instead of as unset. Running members may
   * already share that value, and a member that read it differently could not join them.
   */
  readonly isVerbatim?: true;
  /** Whether the variable and the file are ignored. */
  readonly isFlagOnly?: true;
  /** Whether a value is meant for another command's setting of this name. Commands share variables and the file. */
  readonly isForOther?: (value: unknown) => boolean;
}

/** The values of `format` for a member. */
export const EVENT_FORMATS = ["text", "json"] as const;
/** The values of `format` for `manifests`. */
export const MANIFEST_FORMATS = ["yaml", "kustomize"] as const;

/** The names in a list of settings. */
export type NameIn<List extends readonly Setting[]> = List[number]["name"];

/** The value of a setting: one of its choices, or the result of its `parse`, or else a text. */
type ValueOf<Each> = Each extends { readonly choices: readonly (infer Choice)[] } ? Choice
  : Each extends { parse(...args: never[]): infer Value } ? Value
  : string;

/** The values of a command's settings. Reading a name that the list lacks does not compile. */
export type ValuesOf<List extends readonly Setting[]> = {
  readonly [Name in NameIn<List>]?: ValueOf<Extract<List[number], { name: Name }>>;
};

/** Returns the list, with each setting in its type. The compiler then knows the names, and the type of each value. */
export function listOf<const List extends readonly Setting[]>(list: List): readonly List[number][] {
  return list;
}

/** Returns the settings with these names, in the order of the list. */
export function only<Each extends Setting, Wanted extends Each["name"]>(
  list: readonly Each[],
  ...names: readonly Wanted[]
): readonly Extract<Each, { name: Wanted }>[] {
  return list.filter((setting): setting is Extract<Each, { name: Wanted }> =>
    names.some((name) => name === setting.name)
  );
}
