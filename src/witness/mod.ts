/**
 * Witnesses for one machine, Postgres, MySQL, MongoDB, Redis, Deno KV and S3. They take a URL or the application's
 * client, and load a driver only for a witness that needs one. The main entry point does not load this module.
 *
 * @example One leader among the processes of a machine, or of a fleet with a database
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { local, postgres } from "@polis/democracy/witness";
 *
 * const joinOnOneMachine = () => new Democracy(local("billing"));
 * const joinFleet = (url: string) => new Democracy({ cluster: "billing", witness: postgres(url) });
 * ```
 *
 * @module
 */

export type { Witness } from "../contracts/witness.ts";
export { denoKv, type DenoKvAtomic, type DenoKvClient } from "./deno_kv.ts";
export { local, type LocalOptions } from "./local.ts";
export { mongodb, type MongodbClient, type MongodbDatabase, type MongodbOptions } from "./mongodb.ts";
export { mysql, type MysqlClient, type MysqlTableOptions } from "./mysql.ts";
export { type PgClient, postgres, type PostgresClient, type PostgresJsClient } from "./postgres.ts";
export { type IoredisClient, type NodeRedisClient, redis, type RedisClient } from "./redis.ts";
export { s3, type S3Client, type S3Options } from "./s3.ts";
export type { StoreOptions } from "./proofs/store_options.ts";
export type { TableOptions } from "./connection/table_options.ts";
