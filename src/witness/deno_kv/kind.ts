/**
 * The URLs and drivers of Deno KV.
 *
 * @module
 */

import { WitnessError } from "../../base/errors.ts";
import { IS_DENO } from "../../base/runtime.ts";
import { hasMethods } from "../clients.ts";
import type { StoreKind } from "../connection/kind.ts";
import { kvConnector, type KvDriver } from "./link.ts";
import { KV_SCHEME, KV_TOKEN_VARIABLE, kvUrlIn } from "./location.ts";

/** Deno KV, through Deno itself or the package `@deno/kv`. */
export const DENO_KV_KIND: StoreKind = {
  name: "denoKv",
  title: "Deno KV",
  prefixes: [KV_SCHEME],
  variable: "DENO_KV_URL",
  packages: ["@deno/kv"],
  fetched: "npm:@deno/kv@0.14",
  builtIn() {
    if (!IS_DENO) return undefined;
    const deno = Reflect.get(globalThis, "Deno");
    if (hasMethods(deno, "openKv")) return deno;
    throw new WitnessError(
      'Cannot use Deno KV: run Deno with --unstable-kv, or add "unstable": ["kv"] to deno.json',
    );
  },
  readUrl: kvUrlIn,
  through: (driver) => hasMethods(driver, "openKv") ? (url) => kvConnector(driver as KvDriver, url) : undefined,
  isDenial: ({ name, message }) =>
    name === "NotCapable" || message.includes(KV_TOKEN_VARIABLE) ||
    /^Failed to fetch metadata: .*(?:token|unauthorized)/iu.test(message),
  remedy: (_, reason) =>
    reason.includes("unable to open database file") ? "its directory must exist, and be writable" : undefined,
};
