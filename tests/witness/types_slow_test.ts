import { assert } from "@std/assert";
import { capture } from "../../support/base/process.ts";

/** One run checks them all, because most of its time goes into the code that they share. */
const FILES = [
  "tests/witness/postgres_clients.ts",
  "tests/witness/redis_clients.ts",
  "tests/witness/mysql_clients.ts",
  "tests/witness/mongodb_clients.ts",
  "tests/witness/deno_kv_clients.ts",
  "tests/witness/subjects/s3.ts",
];

Deno.test("stores: the types of the real clients fit", async () => {
  const { ok, stderr } = await capture(Deno.execPath(), ["check", "--quiet", ...FILES]);
  assert(ok, stderr);
});
