/**
 * Opens a client of one Redis server with `ioredis` or `redis`.
 *
 * @module
 */

import type { IoredisClient, NodeRedisClient, RedisClient } from "./client.ts";
import { CONNECTING_TIME, type Emitter, ignore } from "../connection/link.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import { redisTls } from "../connection/tls.ts";

/** A client of one server. */
export interface RedisNode {
  readonly client: RedisClient;
  readonly ready: Promise<unknown>;
  isLost(): boolean;
  close(): unknown;
}

/** Opens a client of the server at `host` and `port`, with the rest of the URL. */
export type OpenNode = (url: StoreUrl, host: string, port: number) => RedisNode;

/** The default export of the package `ioredis`. */
export type IoredisDriver = new (options: object) => IoredisClient & Emitter & {
  readonly stream: { unref(): void };
  connect(): Promise<unknown>;
  disconnect(): void;
};

/** The exports of the package `redis`. */
export interface NodeRedisDriver {
  createClient(options: object): NodeRedisClient & Emitter & {
    connect(): Promise<unknown>;
    /** Since version 4.2. */
    unref?(): void;
    /** Version 5 renamed `disconnect`. */
    destroy?(): void;
    disconnect(): Promise<void>;
  };
}

/** Connects with the package `ioredis`. */
export function ioredisNodes(Redis: IoredisDriver): OpenNode {
  return (url, host, port) => {
    const client = new Redis({
      ...socketOf(url, host, port),
      ...loginOf(url),
      tls: redisTls(url, host),
      db: Number(url.database),
      lazyConnect: true,
      retryStrategy: () => null,
      // It needs INFO, and prints a line if an ACL denies that.
      enableReadyCheck: false,
      // This timer would keep the process alive after a failed connection.
      disconnectTimeout: 0,
    });
    // `connect` does not say why it fails, and stays in database 0 if the server refuses another.
    const failed = new Promise((_, reject) => client.on("error", reject));
    return {
      client,
      ready: Promise.race([failed, client.connect()]).then(() => client.stream.unref()),
      isLost: () => client.status === "end",
      close: () => client.disconnect(),
    };
  };
}

/** Connects with the package `redis`. */
export function nodeRedisNodes(driver: NodeRedisDriver): OpenNode {
  return (url, host, port) => {
    // Version 4 does not close a socket that is still connecting.
    const closing = new AbortController();
    const socket = { ...socketOf(url, host, port), ...redisTls(url, host), signal: closing.signal };
    const client = driver.createClient({
      ...loginOf(url),
      database: Number(url.database),
      socket: { ...socket, tls: url.scheme === "rediss", reconnectStrategy: false },
    });
    client.on("error", ignore);
    client.unref?.();
    return {
      client,
      ready: client.connect(),
      isLost: () => !client.isOpen,
      close(): unknown {
        const closed = client.destroy === undefined ? client.disconnect() : client.destroy();
        closing.abort();
        return closed;
      },
    };
  };
}

function socketOf({ parameters }: StoreUrl, host: string, port: number): object {
  return { host, port, family: Number(parameters.family ?? 0), connectTimeout: CONNECTING_TIME };
}

function loginOf({ user, password }: StoreUrl): object {
  return { username: user || undefined, password: password || undefined };
}
