// deno-lint-ignore-file no-import-prefix
/**
 * The Redis clients under test. Type-checking this file shows that their own types fit `redis()`.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import * as ioredis from "npm:ioredis@6";
import * as nodeRedis from "npm:redis@6";
import type { RedisClient } from "../../src/witness/redis.ts";
import { importTested, oldest } from "../../support/base/versions.ts";
import { IS_FULL_RUN } from "../../support/base/full_run.ts";

export { ioredis, nodeRedis };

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

const IOREDIS_VERSIONS = await importTested<typeof ioredis>("ioredis");
const REDIS_VERSIONS = await importTested<typeof nodeRedis>("redis");

/** Returns an opener for each version of both drivers that this run tests. */
function ofEachVersion(
  ofIoredis: (driver: typeof ioredis) => Open,
  ofRedis: (driver: typeof nodeRedis) => Open,
): Record<string, Open> {
  return Object.fromEntries([
    ...Object.entries(IOREDIS_VERSIONS).map(([name, driver]) => [name, ofIoredis(driver)]),
    ...Object.entries(REDIS_VERSIONS).map(([name, driver]) => [name, ofRedis(driver)]),
  ]);
}

/** Clients with their default settings. */
export const REDIS_CLIENTS = ofEachVersion(
  ({ Redis }) => (url) => io(new Redis(url)),
  ({ createClient }) => (url) => connect(createClient({ url })),
);

const typeMapping = { [nodeRedis.RESP_TYPES.BLOB_STRING]: Buffer, [nodeRedis.RESP_TYPES.NUMBER]: String };

/** Settings that change how commands are sent or answered. */
export const TUNED_CLIENTS: Record<string, Open> = {
  "ioredis, lazy": (url) => io(new ioredis.Redis(url, { lazyConnect: true })),
  "ioredis without an offline queue": (url) => io(new ioredis.Redis(url, { enableOfflineQueue: false })),
  "ioredis with pipelining": (url) => io(new ioredis.Redis(url, { enableAutoPipelining: true, stringNumbers: true })),
  "redis with Buffers": (url) => connect(nodeRedis.createClient({ url, commandOptions: { typeMapping } })),
  "redis with a cache": (url) => connect(nodeRedis.createClient({ url, RESP: 3, clientSideCache: { ttl: 0 } })),
  "redis as a pool": (url) => connect(nodeRedis.createClientPool({ url })),
  ...IS_FULL_RUN && {
    "redis with a leftover legacyMode": (url) => connect(Object(nodeRedis).createClient({ url, legacyMode: true })),
    "the oldest redis in legacy mode": (url) =>
      connect(Object(REDIS_VERSIONS[oldest("redis")]).createClient({ url, legacyMode: true })),
  },
};

function nodeAt(url: string): { host: string; port: number } {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}

/** Clients of Redis Cluster that send their reads to replicas. */
export const CLUSTER_CLIENTS = ofEachVersion(
  ({ Cluster }) => (url) => io(new Cluster([nodeAt(url)], { scaleReads: "slave" })),
  ({ createCluster }) => (url) => connect(createCluster({ rootNodes: [{ url }], useReplicas: true })),
);

/** Clients that ask a Sentinel for the server named "primary". */
export const SENTINEL_CLIENTS: Record<string, Open> = {
  "ioredis": (url) => io(new ioredis.Redis({ name: "primary", sentinels: [nodeAt(url)] })),
  "redis": (url) => connect(nodeRedis.createSentinel({ name: "primary", sentinelRootNodes: [nodeAt(url)] })),
};
