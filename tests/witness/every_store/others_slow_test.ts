import { DENO_KV_CONNECT, DENO_KV_FILE } from "../subjects/deno_kv.ts";
import { LOCAL, REDIS } from "../subjects/released.ts";
import { MINIO } from "../subjects/s3.ts";
import { testStore } from "../subjects/suite.ts";

for (const subject of [DENO_KV_FILE, DENO_KV_CONNECT, LOCAL, REDIS, MINIO]) await testStore(subject);
