/** The packed package in Node, under OpenTelemetry's instrumentations of each driver. */

import { assertEquals } from "@std/assert";
import { currentNpm } from "../../scripts/build_npm.ts";
import { installWith } from "../../support/harness/packages.ts";
import { inFullRun } from "../../support/base/full_run.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { MONGODB_STANDALONE } from "./subjects/mongodb.ts";
import { MARIADB } from "./subjects/mysql.ts";
import { POSTGRES, REDIS } from "./subjects/released.ts";
import { MINIO } from "./subjects/s3.ts";

const STORES = [
  [POSTGRES, "postgres", "pg"],
  [REDIS, "redis", "ioredis"],
  ...inFullRun([MARIADB, "mysql", "mysql2"], [MONGODB_STANDALONE, "mongodb", "mongodb"], [
    MINIO,
    "s3",
    "@aws-sdk/client-s3",
  ]),
] as const;
const INSTRUMENTED = ["dns", "net", "http", "pg", "ioredis", "mysql2", "mongodb"];

Deno.test({
  name: "only runs make spans, from the first connection through a restart of the store to the close",
  sanitizeOps: false,
  sanitizeResources: false,
  async fn({ step }) {
    using folder = temporaryFolder();
    await installWith(folder.cwd, await currentNpm(), [
      "@opentelemetry/sdk-trace-node",
      ...INSTRUMENTED.map((name) => `@opentelemetry/instrumentation-${name}`),
      ...STORES.map(([, , driver]) => driver),
    ]);
    await Deno.copyFile(new URL("./traced_service.mjs", import.meta.url), `${folder.cwd}/service.mjs`);
    for (const [subject, kind, driver] of STORES) {
      const fn = async (): Promise<void> => {
        await using store = await subject.start();
        await using service = new Deno.Command("node", {
          args: ["service.mjs", kind, driver, store.url],
          cwd: folder.cwd,
          env: { AWS_EC2_METADATA_DISABLED: "true" },
          stdin: "piped",
          stdout: "piped",
          signal: AbortSignal.timeout(120_000),
        }).spawn();
        await service.stdout.getReader().read();
        await store.restart!();
        await service.stdin.close();
        assertEquals((await service.status).code, 0);
      };
      await step({ name: subject.name, ignore: await subject.missing() !== undefined, fn });
    }
  },
});
