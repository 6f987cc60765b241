import { DENO_KV_CONNECT, DENO_KV_FILE } from "./subjects/deno_kv.ts";
import { MONGODB_REPLICA_SET, MONGODB_STANDALONE } from "./subjects/mongodb.ts";
import { MARIADB, MYSQL } from "./subjects/mysql.ts";
import { LOCAL, POSTGRES, REDIS } from "./subjects/released.ts";
import { MINIO } from "./subjects/s3.ts";
import { testStore } from "./subjects/suite.ts";

const SUBJECTS = [
  LOCAL,
  POSTGRES,
  REDIS,
  MARIADB,
  MYSQL,
  MONGODB_STANDALONE,
  MONGODB_REPLICA_SET,
  DENO_KV_FILE,
  DENO_KV_CONNECT,
  MINIO,
];

for (const subject of SUBJECTS) await testStore(subject);
