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
export const EVENT_FORMATS = ["text", "json"];
/** The values of `format` for `manifests`. */
export const MANIFEST_FORMATS = ["yaml", "kustomize"];

/** The names in a list of settings. */
export type NameIn<List extends readonly Setting[]> = List[number]["name"];

/** The values of a command's settings. Reading a name that the list lacks does not compile. */
export type ValuesOf<List extends readonly Setting[]> = { readonly [Name in NameIn<List>]?: unknown };

/** Returns the list, with its names in its type. The compiler can then refuse code that reads any other name. */
export function listOf<const List extends readonly Setting[]>(list: List): readonly Setting<NameIn<List>>[] {
  return list;
}

/** Returns the settings with these names, in the order of the list. */
export function only<Name extends string, Wanted extends Name>(
  list: readonly Setting<Name>[],
  ...names: readonly Wanted[]
): readonly Setting<Wanted>[] {
  return list.filter((setting): setting is Setting<Wanted> => names.some((name) => name === setting.name));
}
