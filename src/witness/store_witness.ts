/**
 * What the adapters of all stores do with their arguments.
 *
 * @module
 */

import { attachOf, withAttach } from "../host/seams.ts";
import type { Witness } from "../host/witness.ts";
import { cleaned } from "../base/typed_text.ts";
import { warnOfKillTimeout } from "./pm2.ts";
import type { StoreOptions } from "./proofs/store_options.ts";
import { withProofs } from "./proofs/with_proofs.ts";
import type { TableOptions } from "./connection/table_options.ts";
import { loadDriver, throughDriver } from "./connection/drivers.ts";
import { kindOfUrl, STORE_KINDS, storeUrlIn } from "./connection/kinds.ts";
import { StoreConnection } from "./connection/store_connection.ts";
import type { StoreUrl } from "./connection/store_url.ts";

/**
 * Returns the witness for a URL, or the one that `onClient` builds on the application's client. Throws a TypeError that
 * quotes nothing. The options are validated.
 */
export function storeWitness<Client extends object>(
  kind: StoreUrl["kind"],
  given: string | URL | Client | undefined,
  options: StoreOptions & TableOptions,
  onClient: (client: Client) => Witness,
): Witness {
  // An unset variable gives undefined.
  const isUrl = given === undefined || typeof given === "string" || given instanceof URL;
  const witness = isUrl ? urlWitness(kind, given, options) : withAdvice(onClient(given));
  return withProofs(witness, options, false);
}

function urlWitness(
  kind: StoreUrl["kind"],
  given: string | URL | undefined,
  options: StoreOptions & TableOptions,
): Witness {
  const { prefixes, variable } = STORE_KINDS[kind];
  const text = cleaned(String(given ?? ""));
  if (text === "") {
    const got = given === undefined ? "undefined" : "an empty string";
    throw new TypeError(`${kind}() takes a URL or a client, got ${got}; is a variable such as ${variable} not set?`);
  }
  if (kindOfUrl(text)?.name !== kind) {
    throw new TypeError(`${kind}() takes a URL that begins with ${prefixes.join(" or ")}`);
  }
  const url = storeUrlIn(text, `The URL for ${kind}()`);
  const connect = options.driver === undefined ? undefined : throughDriver(kind, options.driver);
  return new StoreConnection(url, () => connect ?? loadDriver(kind), options);
}

function withAdvice(witness: Witness): Witness {
  const attach = attachOf(witness);
  return withAttach(witness, async (attachment) => {
    warnOfKillTimeout(attachment);
    await attach?.(attachment);
  });
}
