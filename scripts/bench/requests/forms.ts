/**
 * Installs what the kinds of server need, once for all sections.
 *
 * @module
 */

import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { OUTPUT } from "../../build_npm.ts";
import { once, wantProgram } from "../peers/installs.ts";
import { UnavailableError } from "../unavailable.ts";
import { type Form, installShop, type Settings } from "./shop.ts";
import { wantWrk } from "./wrk.ts";

const shopFolder = once(async (): Promise<string> => {
  if (Deno.build.os !== "linux") throw new UnavailableError("it needs Linux");
  await wantProgram("node");
  return await installShop(["@hono/node-server", "hono", "http-proxy-3"]);
});

const bunProgram = once(async (): Promise<string> => (await fetchRuntime("Bun", "1", OUTPUT)).program);

/** Returns the settings of a service in each of these forms. */
export async function installForms(forms: readonly Form[]): Promise<Settings[]> {
  const folder = await shopFolder();
  const bun = forms.includes("Bun") ? await bunProgram() : undefined;
  return forms.map((form) => ({ form, folder, bun }));
}

/** As {@linkcode installForms}, for a section that needs wrk. */
export async function formsForLoad(forms: readonly Form[]): Promise<Settings[]> {
  await wantWrk();
  return await installForms(forms);
}
