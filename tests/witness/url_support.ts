/**
 * What the tests of URLs share.
 *
 * @module
 */

import { traitsOf } from "../../src/contracts/store_traits.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { postgres, redis } from "../../src/witness/mod.ts";
import { tested } from "../../support/base/versions.ts";
import { NEVER } from "./support.ts";

export const POSTGRES_DRIVERS = tested("pg", "postgres");
export const REDIS_DRIVERS = tested("ioredis", "redis");

/** Stands for a member. Disposing of it closes it. */
export interface Member extends Disposable {
  readonly warnings: string[];
}

/** Attaches as a member would. */
export async function join(witness: Witness, key = "billing"): Promise<Member> {
  const warnings: string[] = [];
  const stop = new AbortController();
  const warn = (message: string): void => void warnings.push(message);
  await traitsOf(witness).attach!({
    key,
    id: "0123456789abcdef",
    timeout: 1000,
    signal: stop.signal,
    warn,
    onEnds() {},
  });
  return { warnings, [Symbol.dispose]: () => stop.abort() };
}

/** Returns the witness of a URL, with this driver. */
export async function witnessOf(driver: string, url: string, options = {}): Promise<Witness> {
  const adapter = url.startsWith("postgres") ? postgres : redis;
  return adapter(url, { ...options, proofs: false, driver: await import(`npm:${driver}`) });
}

/** Reads once. Resolves with "works", or with the error's message. */
export async function outcomeOf(driver: string, url: string, options = {}): Promise<string> {
  const witness = await witnessOf(driver, url, options);
  using _member = await join(witness);
  return await witness.read("billing", NEVER).then(() => "works", (error: Error) => error.message);
}
