/**
 * Reads the choice of a Lease as the witness, as people type it in `DEMOCRACY_WITNESS` or after `--witness`.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import { booleanIn, cleaned, likelyCauseOf } from "../base/typed_text.ts";
import { isName } from "./environment.ts";

/** No witness, a Lease with the Service's name, or a Lease with this name. */
export type LeaseChoice = boolean | { readonly name: string };

/** Parses a boolean, `kubernetes` or `kubernetes:NAME`. Returns undefined for any other text. */
export function leaseChoiceIn(text: string): LeaseChoice | undefined {
  const word = cleaned(text);
  const isOn = word.toLowerCase() === "kubernetes" || booleanIn(word);
  if (isOn !== undefined) return isOn;
  const [, name] = /^kubernetes:(.*)$/iu.exec(word) ?? [];
  return isName(name) ? { name } : undefined;
}

/**
 * Returns `, got "TEXT"` for an error message if the text is a plain word. Otherwise returns "", because the text may
 * be a connection string with a password.
 */
export function plainWordOf(text: string): string {
  return /^[a-z]{0,16}$/iu.test(text) ? `, got ${describe(text)}` : "";
}

const OTHER_WITNESSES = [
  { adapter: "local", prefix: /^local:/iu },
  { adapter: "postgres", prefix: /^postgres(?:ql)?:/iu },
  { adapter: "redis", prefix: /^(?:redis|valkey)s?:/iu },
  { adapter: "mysql", prefix: /^(?:mysql|mariadb):/iu },
  { adapter: "mongodb", prefix: /^mongodb(?:\+srv)?:/iu },
  { adapter: "s3", prefix: /^s3:/iu },
  { adapter: "denoKv", prefix: /^denokv:/iu },
];

/** Like {@linkcode leaseChoiceIn}, but for any other text it throws a TypeError that begins with `label`. */
export function witnessIn(text: string, label: string): LeaseChoice {
  const choice = leaseChoiceIn(text);
  if (choice !== undefined) return choice;
  const word = cleaned(text);
  const store = OTHER_WITNESSES.find(({ prefix }) => prefix.test(word))?.adapter;
  if (store !== undefined) {
    throw new TypeError(
      `${label} must be kubernetes or kubernetes:NAME, got a ${store} witness: kubernetes() can keep the record ` +
        `only in a Lease. Otherwise use ${store}() of "@polis/democracy/witness" instead of kubernetes()`,
    );
  }
  throw new TypeError(
    `${label} must be kubernetes or true for a Lease with the Service's name, kubernetes:NAME for a Lease whose name ` +
      `has lower-case letters, digits, "-" and ".", or false${plainWordOf(word)}${likelyCauseOf(word)}`,
  );
}
