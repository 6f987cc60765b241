// A program that chooses whether and where the members of Postgres and Redis prove each other's ends.
import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { postgres, redis, type StoreOptions } from "@polis/democracy/witness";

// Clients whose server is away. They have the methods by which the real ones are recognized.
const away = (): Promise<never> => Promise.reject(new Error("away"));
const pool = { totalCount: 0, query: away, connect: away };
const choices: StoreOptions[] = [{ proofs: false }, { proofs: true, directory: `${tmpdir()}/democracy_consumer` }];
for (const options of choices) {
  for (const witness of [postgres(pool, options), redis({ isOpen: true, eval: away }, options)]) {
    await assert.rejects(witness.read("billing", new AbortController().signal), /away/);
  }
}
console.log("done");
