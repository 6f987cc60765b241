/**
 * Opens a client of one Redis server with `ioredis` or `redis`.
 *
 * @module
 */

import { setMaxListeners } from "node:events";
import { onAbort } from "../../base/abort.ts";
import type { IoredisClient, NodeRedisClient, RedisClient } from "./client.ts";
import { type Emitter, ignore, type Owner } from "../connection/link.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import { redisTls } from "../connection/tls.ts";

/** Connects to the server at `host` and `port`, with the rest of the URL. */
export type OpenNode = (url: StoreUrl, host: string, port: number, owner: Owner) => Promise<RedisClient>;

interface OwnIoredis extends IoredisClient, Emitter {
  /** The socket. A cluster client has none. */
  readonly stream?: { unref?(): void };
  connect(): Promise<unknown>;
  disconnect(): void;
}

interface OwnNodeRedis extends NodeRedisClient, Emitter {
  connect(): Promise<unknown>;
  /** Missing before version 4.2 of the package. */
  unref?(): void;
  /** Replaces `disconnect` from version 5 on. */
  destroy?(): unknown;
  disconnect(): Promise<void>;
}

/** The default export of the package `ioredis`. */
export type IoredisDriver = new (options: object) => OwnIoredis;

/** The exports of the package `redis`. */
export interface NodeRedisDriver {
  createClient(options: object): OwnNodeRedis;
}

/**
 * Returns the options with which a client of `ioredis` connects once and never reconnects. The pool does the retrying.
 */
export function ioredisSettings({ connectingTime }: Owner): object {
  return {
    connectTimeout: connectingTime,
    lazyConnect: true,
    retryStrategy: (): null => null,
    reconnectOnError: null,
    // The ready check needs INFO, and prints to the console if an ACL denies that command.
    enableReadyCheck: false,
    // This timer would keep the process alive after a failed connection.
    disconnectTimeout: 0,
  };
}

/**
 * Returns the socket options with which a client of `redis` connects once and never reconnects. Version 4 needs the
 * signal to abort an attempt that is under way.
 */
export function nodeRedisSocket({ closed, connectingTime }: Owner): object {
  // Each node of a cluster adds a listener to the signal, so turn off Node's warning about too many listeners.
  setMaxListeners(0, closed);
  return { connectTimeout: connectingTime, reconnectStrategy: false, signal: closed };
}

/** Connects a new client of `ioredis`. */
export async function openIoredis(client: OwnIoredis, { closed, onLost }: Owner): Promise<RedisClient> {
  // Fail on the first "error" event. `connect` does not say why it fails, and if the server refuses the requested
  // database, it succeeds in database 0.
  const failed = new Promise((_, reject) => client.on("error", reject));
  const ready = Promise.race([failed, client.connect()]);
  client.on("end", onLost);
  onAbort(closed, () => client.disconnect());
  await ready;
  client.stream?.unref?.();
  return client;
}

/** Connects a new client of `redis`. */
export async function openNodeRedis(client: OwnNodeRedis, { closed, onLost }: Owner): Promise<RedisClient> {
  const close = async (): Promise<unknown> => await (client.destroy ?? client.disconnect).call(client);
  const closeWithOwner = (): unknown => onAbort(closed, () => void close().catch(ignore));
  client.on("error", () => queueMicrotask(() => client.isOpen || onLost()));
  client.unref?.();
  closeWithOwner();
  // If `closed` has aborted meanwhile, close the client again. A cluster client that is closed while it connects still
  // finishes connecting.
  await client.connect().finally(closeWithOwner);
  return client;
}

/** Connects with the package `ioredis`. */
export function ioredisNodes(Redis: IoredisDriver): OpenNode {
  return (url, host, port, owner) => {
    const server = { ...socketOf(url, host, port), tls: redisTls(url, host), db: Number(url.database) };
    return openIoredis(new Redis({ ...server, ...loginOf(url), ...ioredisSettings(owner) }), owner);
  };
}

/** Connects with the package `redis`. */
export function nodeRedisNodes(driver: NodeRedisDriver): OpenNode {
  return (url, host, port, owner) => {
    const tls = { ...redisTls(url, host), tls: url.scheme === "rediss" };
    const socket = { ...socketOf(url, host, port), ...tls, ...nodeRedisSocket(owner) };
    return openNodeRedis(driver.createClient({ ...loginOf(url), database: Number(url.database), socket }), owner);
  };
}

function socketOf({ parameters }: StoreUrl, host: string, port: number): object {
  return { host, port, family: Number(parameters.family ?? 0) };
}

function loginOf({ user, password }: StoreUrl): object {
  return { username: user || undefined, password: password || undefined };
}
