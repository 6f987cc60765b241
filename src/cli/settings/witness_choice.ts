/**
 * Reads the value of `--witness`.
 *
 * @module
 */

import { type LeaseChoice, leaseChoiceIn, plainWordOf } from "../../kubernetes/witness_choice.ts";
import { cleaned, likelyCauseOf } from "../../base/typed_text.ts";
import { isStoreUrl, STORE_KINDS, storeUrlIn } from "../../witness/connection/kinds.ts";
import type { StoreUrl } from "../../witness/connection/store_url.ts";
import { UsageError } from "../errors/usage_error.ts";

/** `local:NAME`: the record of the cluster NAME is kept in a directory on this machine. */
export interface LocalChoice {
  readonly kind: "local";
  readonly name: string;
}

/**
 * Where the cluster's record of its voters is kept: in a Kubernetes Lease, in a local directory, or in the store at a
 * URL.
 */
export type WitnessChoice = LeaseChoice | LocalChoice | StoreUrl;

/** Parses the choice. Errors quote nothing that may hold a password. */
export function parseWitness(value: unknown, label: string): WitnessChoice {
  const text = cleaned(typeof value === "string" ? value : JSON.stringify(value));
  if (isStoreUrl(text)) return urlChoiceIn(text, label);
  const [, name] = /^local:(.*)$/isu.exec(text) ?? [];
  if (name !== undefined) {
    if (/^[^\s:@=/]+$/u.test(name)) return { kind: "local", name };
    throw new UsageError(
      `${label} must be local:NAME, with a name that has no white space and none of / : @ =${likelyCauseOf(text)}; ` +
        "--witness-directory sets the directory",
    );
  }
  const lease = leaseChoiceIn(text);
  if (lease !== undefined) return lease;
  const prefixes = Object.values(STORE_KINDS).map(({ prefixes: [usual] }) => usual);
  throw new UsageError(
    `${label} must be local:NAME, a URL that begins with ${prefixes.join(", ")}, ` +
      `kubernetes, kubernetes:NAME with lower-case letters, digits, "-" and ".", or false${plainWordOf(text)}${
        likelyCauseOf(text)
      }`,
  );
}

function urlChoiceIn(text: string, label: string): StoreUrl {
  try {
    return storeUrlIn(text, label);
  } catch (cause) {
    throw new UsageError(Object(cause).message, { cause });
  }
}

/** Whether the parsed setting names a witness other than a Lease. */
export function isStore(witness: unknown): witness is LocalChoice | StoreUrl {
  return typeof witness === "object" && witness !== null && "kind" in witness;
}

/** Whether the parsed setting names a store to which `--witness-schema` and `--witness-table` apply. */
export function hasTable(witness: unknown): boolean {
  return isStore(witness) && witness.kind !== "local" && STORE_KINDS[witness.kind].readTable !== undefined;
}
