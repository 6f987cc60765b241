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
