/**
 * Loads the driver of the command's store.
 *
 * @module
 */

import process from "node:process";
import { findDriver, lackOfDriver, type Load, throughDriver } from "../../witness/connection/drivers.ts";
import { importPackage } from "../../witness/connection/import_package.ts";
import { STORE_KINDS } from "../../witness/connection/kinds.ts";
import type { Connect } from "../../witness/connection/link.ts";
import type { StoreUrl } from "../../witness/connection/store_url.ts";
import { UsageError } from "../errors/usage_error.ts";

const IS_DENO = "deno" in process.versions;

/** Returns the way to connect with the first installed driver. Throws a UsageError if there is none. */
export async function commandDriver(
  kind: StoreUrl["kind"],
  load: Load = importPackage,
  isDeno: boolean = IS_DENO,
): Promise<Connect> {
  const connect = await findDriver(kind, load);
  if (connect !== undefined) return connect;
  const [name, ...others] = STORE_KINDS[kind].packages;
  if (!isDeno) {
    const which = others.length === 0 ? "it" : "one";
    throw new UsageError(
      `${lackOfDriver(kind)} Install ${which} beside @polis/democracy, with --global if that is global:\n` +
        `  npm install ${name}`,
    );
  }
  const module = await load(STORE_KINDS[kind].fetched).catch((cause) => {
    const advice = `At the root of your project or workspace, run\n  deno add npm:${name}`;
    throw new UsageError(`${lackOfDriver(kind)} ${advice}`, { cause });
  });
  return throughDriver(kind, module);
}
