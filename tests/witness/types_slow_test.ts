import { assert } from "@std/assert";
import { capture, ROOT } from "../../support/base/process.ts";
import { tested } from "../../support/base/versions.ts";
import { temporaryFolder } from "../repository_copy.ts";

/** One run checks them all, because most of its time goes into the code that they share. */
const FILES = [
  "tests/witness/postgres_clients.ts",
  "tests/witness/redis_clients.ts",
  "tests/witness/mysql_clients.ts",
  "tests/witness/mongodb_clients.ts",
  "tests/witness/deno_kv_clients.ts",
  "tests/witness/subjects/s3.ts",
];

/** For each driver, a program that passes its clients to their store. */
const USES = {
  ioredis: "redis(new driver.Redis()); redis(new driver.Cluster([]));",
  redis: "redis(driver.createClient()); redis(driver.createCluster({ rootNodes: [] }));",
  postgres: "postgres(driver.default());",
  mongodb: 'const client = new driver.MongoClient(""); mongodb(client); mongodb(client.db());',
};

async function assertCompiles(...files) {
  const { ok, stderr } = await capture(Deno.execPath(), ["check", "--quiet", `--config=${ROOT}/deno.json`, ...files]);
  assert(ok, stderr);
}

Deno.test("stores: the types of the real clients fit", () => assertCompiles(...FILES));

for (const [name, use] of Object.entries(USES)) {
  for (const specifier of tested(name).slice(1)) {
    Deno.test(`stores: the types of ${specifier} fit`, async () => {
      using folder = temporaryFolder();
      const stores = `import { mongodb, postgres, redis } from "${import.meta.resolve("../../src/witness/mod.ts")}";`;
      await Deno.writeTextFile(`${folder.cwd}/use.ts`, `import * as driver from "npm:${specifier}"; ${stores} ${use}`);
      await assertCompiles(`${folder.cwd}/use.ts`);
    });
  }
}
