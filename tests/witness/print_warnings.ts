/**
 * A program that prints what both witnesses say of PM2 when a member begins to use them.
 *
 * @module
 */

import { traitsOf } from "../../src/contracts/store_traits.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { redis } from "../../src/witness/redis.ts";

const refuse = (): Promise<never> => Promise.reject(new Error("There is no server"));
const pool = { query: refuse, connect: refuse, totalCount: 0 };
for (const witness of [postgres(pool), redis({ isOpen: false, eval: refuse })]) {
  const { signal } = new AbortController();
  const warn = (message: string): unknown => message.includes("PM2") && console.log(message);
  await traitsOf(witness).attach!({ key: "k", id: "", timeout: 1000, signal, warn, onEnds() {} });
}
