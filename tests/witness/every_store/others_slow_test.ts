import { inFullRun } from "../../../support/base/full_run.ts";
import { DENO_KV_CONNECT, DENO_KV_FILE } from "../subjects/deno_kv.ts";
import { LOCAL, REDIS } from "../subjects/released.ts";
import { MINIO } from "../subjects/s3.ts";
import { testStore } from "../subjects/suite.ts";

for (const subject of [DENO_KV_FILE, LOCAL, REDIS, MINIO, ...inFullRun(DENO_KV_CONNECT)]) await testStore(subject);
