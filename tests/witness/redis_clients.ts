// deno-lint-ignore-file no-import-prefix
/**
 * The Redis clients under test. Type-checking this file shows that their own types fit `redis()`.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import * as ioredis5 from "npm:ioredis@^5";
import * as ioredis6 from "npm:ioredis@^6";
import * as redis4 from "npm:redis@^4";
import * as redis5 from "npm:redis@^5";
import * as redis6 from "npm:redis@^6";
import type { RedisClient } from "../../src/witness/redis.ts";

export { ioredis6, redis6 };

type Open = (url: string) => Promise<RedisClient & AsyncDisposable>;

interface Emitter {
  on(event: "error", listener: () => void): unknown;
}

function disposing<Client extends Emitter>(client: Client, end: () => unknown): Client & AsyncDisposable {
  client.on("error", () => {});
  return Object.assign(client, { [Symbol.asyncDispose]: async () => void await end() });
}

/** Makes `await using` disconnect a client of ioredis. It may still be connecting. */
export function io<Client extends Emitter & { disconnect(): void }>(client: Client): Promise<Client & AsyncDisposable> {
  return Promise.resolve(disposing(client, () => client.disconnect()));
}

/** Connects a client of node-redis, and makes `await using` disconnect it. */
export async function connect<Client extends Emitter & { connect(): Promise<unknown> }>(
  client: Client,
): Promise<Client & AsyncDisposable> {
  const disposable = disposing(client, () => (Object(client).destroy ?? Object(client).disconnect).call(client));
  await client.connect();
  return disposable;
}

/** Each major version, with its default settings. */
export const REDIS_CLIENTS: Record<string, Open> = {
  "ioredis 5": (url) => io(new ioredis5.Redis(url)),
  "ioredis 6": (url) => io(new ioredis6.Redis(url)),
  "redis 4": (url) => connect(redis4.createClient({ url })),
  "redis 5": (url) => connect(redis5.createClient({ url })),
  "redis 6": (url) => connect(redis6.createClient({ url })),
};

const typeMapping = { [redis6.RESP_TYPES.BLOB_STRING]: Buffer, [redis6.RESP_TYPES.NUMBER]: String };

/** Settings that change how commands are sent or answered. */
export const TUNED_CLIENTS: Record<string, Open> = {
  "ioredis, lazy": (url) => io(new ioredis6.Redis(url, { lazyConnect: true })),
  "ioredis without an offline queue": (url) => io(new ioredis6.Redis(url, { enableOfflineQueue: false })),
  "ioredis with pipelining": (url) => io(new ioredis5.Redis(url, { enableAutoPipelining: true, stringNumbers: true })),
  "redis 4 in legacy mode": (url) => connect(redis4.createClient({ url, legacyMode: true })),
  "redis with Buffers": (url) => connect(redis6.createClient({ url, commandOptions: { typeMapping } })),
  "redis with a cache": (url) => connect(redis5.createClient({ url, RESP: 3, clientSideCache: { ttl: 0 } })),
  "redis as a pool": (url) => connect(redis6.createClientPool({ url })),
};

function nodeAt(url: string): { host: string; port: number } {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}

/** Clients of Redis Cluster that send their reads to replicas. */
export const CLUSTER_CLIENTS: Record<string, Open> = {
  "ioredis 5": (url) => io(new ioredis5.Cluster([nodeAt(url)], { scaleReads: "slave" })),
  "ioredis 6": (url) => io(new ioredis6.Cluster([nodeAt(url)], { scaleReads: "slave" })),
  "redis 4": (url) => connect(redis4.createCluster({ rootNodes: [{ url }], useReplicas: true })),
  "redis 5": (url) => connect(redis5.createCluster({ rootNodes: [{ url }], useReplicas: true })),
  "redis 6": (url) => connect(redis6.createCluster({ rootNodes: [{ url }], useReplicas: true })),
};

/** Clients that ask a Sentinel for the server named "primary". */
export const SENTINEL_CLIENTS: Record<string, Open> = {
  "ioredis": (url) => io(new ioredis6.Redis({ name: "primary", sentinels: [nodeAt(url)] })),
  "redis": (url) => connect(redis6.createSentinel({ name: "primary", sentinelRootNodes: [nodeAt(url)] })),
};
