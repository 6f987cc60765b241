// A program that gives Postgres and Redis a URL, as a text, an object or a variable that may be unset.
import assert from "node:assert/strict";
import process from "node:process";
import { postgres, redis, type StoreOptions } from "@polis/democracy/witness";

// A driver whose server is away. It has the methods by which the real one is recognized.
const away = (): Promise<never> => Promise.reject(new Error("away"));
class Pool {
  totalCount = 0;
  query = away;
  connect = away;
  on(): void {}
  end(): void {}
}
const options: StoreOptions = { proofs: false, driver: { Pool } };
for (const url of ["postgres://127.0.0.1:1/shop", new URL("postgresql://127.0.0.1:1/shop")]) {
  await assert.rejects(postgres(url, options).read("billing", new AbortController().signal), /away/);
}
assert.equal(redis("redis://127.0.0.1:1").patient, true);
assert.throws(() => redis(process.env.DEMOCRACY_CONSUMER_UNSET), TypeError);
console.log("done");
