/**
 * Witnesses for one machine, Postgres, MySQL, MongoDB, Redis, Deno KV and S3. They take a URL or the application's
 * client, and load a driver only for a witness that needs one. The main entry point does not load this module.
 *
 * @example One leader among the processes of a machine, or of a fleet with a database
 * ```ts
 * import { Democracy } from "../../mod.ts";
 * import { local, postgres } from "./mod.ts";
 *
 * function join(url?: string): Democracy {
 *   return new Democracy(url === undefined ? local("billing") : { cluster: "billing", witness: postgres(url) });
 * }
 * ```
 *
 * @module
 */

export type { Witness } from "../host/witness.ts";
export { local, type LocalOptions } from "./local.ts";
export { type PgClient, postgres, type PostgresClient, type PostgresJsClient } from "./postgres.ts";
export { type IoredisClient, type NodeRedisClient, redis, type RedisClient } from "./redis.ts";
export type { StoreOptions } from "./stores/options.ts";
export type { TableOptions } from "./table/options.ts";
export * from "./mysql.ts";
export * from "./mongodb.ts";
export * from "./deno_kv.ts";
export * from "./s3.ts";
