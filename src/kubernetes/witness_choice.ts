/**
 * Reads the choice of a witness as people type it, in `DEMOCRACY_WITNESS` or after `--witness`.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import { booleanIn, cleaned } from "../options/typed_text.ts";
import { isName } from "./environment.ts";

/** No witness, a Lease with the Service's name, or a Lease with this name. */
export type WitnessChoice = boolean | { readonly name: string };

/** Parses the choice. Throws a TypeError that begins with `label` if the text is none. */
export function witnessIn(text: string, label: string): WitnessChoice {
  const word = cleaned(text);
  const isOn = word.toLowerCase() === "kubernetes" || booleanIn(word);
  if (isOn !== undefined) return isOn;
  const [, name] = /^kubernetes:(.*)$/iu.exec(word) ?? [];
  if (isName(name)) return { name };
  // Anything but a plain word may be a connection string with a password.
  const got = /^[a-z]{0,16}$/iu.test(word) ? `, got ${describe(word)}` : "";
  throw new TypeError(
    `${label} must be kubernetes or true for a Lease with the Service's name, kubernetes:NAME for a Lease whose name ` +
      `has lower-case letters, digits, "-" and ".", or false${got}`,
  );
}
