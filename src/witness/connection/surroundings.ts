/**
 * What steers a driver besides its URL, and differs between threads. An application may change it after the member's
 * worker has started, as dotenv does.
 *
 * @module
 */

import process from "node:process";
import { builtin } from "../../base/builtin.ts";
import type { Surroundings } from "../../ipc/thread_wiring.ts";

/** Returns those of this thread. */
export function ownSurroundings(): Surroundings {
  const dnsOrder = builtin("node:dns").getDefaultResultOrder?.();
  // Deno's threads share their variables, and to list them takes a permission.
  if ("Deno" in globalThis) return { dnsOrder };
  const { NODE_OPTIONS: _, ...variables } = process.env;
  return { dnsOrder, variables };
}

/** Makes them those of this thread. */
export function adoptSurroundings({ dnsOrder, variables }: Surroundings = {}): void {
  if (dnsOrder !== undefined) builtin("node:dns").setDefaultResultOrder(dnsOrder);
  if (variables === undefined) return;
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);
}
