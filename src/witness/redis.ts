/**
 * A witness in a Redis key.
 *
 * @module
 */

import type { Witness } from "../contracts/witness.ts";
import type { RedisClient } from "./redis/client.ts";
import { redisCopies } from "./redis/copies.ts";
import { storeWitness } from "./store_witness.ts";
import { readStoreOptions, type StoreOptions } from "./proofs/store_options.ts";

export type { IoredisClient, NodeRedisClient, RedisClient } from "./redis/client.ts";

/**
 * Returns a witness that keeps each cluster's record under the key `democracy:CLUSTER`, after the client's own prefix.
 * Each call is one Lua script, and fails on a replica.
 *
 * Redis can lose a key by itself, so the option `patient` defaults to `true`: a new cluster waits one `outage` for its
 * first leader. The member warns if the server may evict the key, or has no append-only file.
 *
 * With a URL, it loads the package `ioredis` or else `redis`. If neither is installed, `ready` rejects with a
 * `WitnessError`. With a client, it copies the client's settings. Either way it opens one connection of its own, and up
 * to four under load. They close after the last member. Await the member's `close()` before you close a client.
 *
 * With the package `redis`, call the client's `connect()` yourself. To copy such a client, the witness needs the
 * command `CLIENT INFO`, and it cannot copy a Sentinel client of version 5. Call `select()` only before this function:
 * the witness takes some seconds to notice a later call, and two members can lead meanwhile.
 *
 * A URL takes the parameters `user`, `password`, `db`, `family`, `sslmode` and `sslrootcert`. Others that may concern
 * TLS, a secret or the place of the records are refused, such as `tls` and `keyPrefix`. The rest are ignored.
 *
 * @param client A `redis://`, `rediss://`, `valkey://` or `valkeys://` URL, or a client of the package `ioredis`, or of
 * `redis` from version 4 on. A client may still be connecting. The type allows `undefined` so that you can pass an
 * environment variable.
 * @param options The `driver`, and `proofs` and `directory`, by which members on one machine detect each other's
 * crashes.
 * @returns The value for the option `witness`.
 * @throws {TypeError | RangeError} If `client` is none of these, or the URL or an option is invalid.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { redis } from "@polis/democracy/witness";
 *
 * function join(url: string | undefined): Democracy {
 *   return new Democracy({ cluster: "billing", witness: redis(url) });
 * }
 * ```
 */
export function redis(client: string | URL | RedisClient | undefined, options: StoreOptions = {}): Witness {
  return storeWitness("redis", client, readStoreOptions(options), (own) => {
    const connector = redisCopies(own);
    return () => connector;
  });
}
