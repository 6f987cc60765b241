/**
 * Runs one script through ioredis or node-redis.
 *
 * @module
 */

import { sleep } from "../../base/waits.ts";
import { clientError, hasMethods, replyText } from "../clients.ts";
import { hiddenBytes } from "../connection/hidden.ts";

/** What {@linkcode RedisClient} needs of a `Redis` or `Cluster` of the package `ioredis`. */
export interface IoredisClient {
  /** The state of the connection. */
  readonly status: string;
  /**
   * Runs a script.
   *
   * @param script The Lua source.
   * @param keyCount The number of keys.
   * @param keysAndValues The keys as strings, and then the other arguments as Buffers.
   * @returns The reply.
   */
  eval(script: string, keyCount: number, ...keysAndValues: never[]): Promise<unknown>;
}

/** What {@linkcode RedisClient} needs of a client, pool, cluster or sentinel of the package `redis`. */
export interface NodeRedisClient {
  /** Whether `connect()` has been called. */
  readonly isOpen: boolean;
  /** Whether commands can be sent. */
  readonly isReady?: boolean;
  /**
   * Runs a script.
   *
   * @param script The Lua source.
   * @param options The keys, and the other arguments as Buffers.
   * @returns The reply.
   */
  eval(script: string, options: { keys: string[]; arguments: never[] }): Promise<unknown>;
}

/** A client of the package `ioredis`, or of `redis` from version 4 on. */
export type RedisClient = IoredisClient | NodeRedisClient;

/**
 * Runs a script that returns a list of texts. Clients send EVAL to the key's primary and never cache its reply,
 * whatever they do with reads.
 */
export type Evaluate = (script: string, key: string, values: string[], signal: AbortSignal) => Promise<string[]>;

/** How long a call waits for the client to connect, and how often it looks, in ms. */
const CONNECTING = { maxWait: 5000, interval: 20 };

/**
 * The states of ioredis in which waiting is pointless. In "wait", only a command makes it connect. In "end", it rejects
 * the command at once.
 */
const SENDING_STATES = ["wait", "end"];

/** Returns a function to run scripts through `client`, or throws a TypeError. */
export function evaluateThrough(client: RedisClient): Evaluate {
  if (hasMethods(client, "eval", "defineCommand") && "status" in client) {
    return async (script, key, values, signal) => {
      await untilConnected(client, signal);
      return replyTexts(await client.eval(script, 1, ...[key, ...values.map(hiddenBytes)] as never[]));
    };
  }
  if (hasMethods(client, "eval") && "isOpen" in client) {
    const modern = modernized(client);
    return async (script, key, values, signal) => {
      await untilConnected(client, signal);
      return replyTexts(await modern.eval(script, { keys: [key], arguments: values.map(hiddenBytes) as never[] }));
    };
  }
  throw clientError("redis", 'a client of the package "ioredis", or of "redis" from version 4 on', client);
}

/**
 * Whether the client can send a command. A cluster client of `redis` is open before it knows its nodes, and a command
 * then fails with a TypeError. Not every version has `isReady`, so its list of masters is checked too.
 */
export function isReady(client: RedisClient): boolean {
  if ("status" in client) return client.status === "ready";
  return client.isOpen && client.isReady !== false &&
    !(hasMethods(client, "getSlotMaster") && Object(client).masters?.length === 0);
}

/** Returns an `eval` that behaves in version 4 of the package `redis` as it does in later versions. */
function modernized(client: NodeRedisClient): Pick<NodeRedisClient, "eval"> {
  const old = Object(client);
  // In legacy mode, the client's own methods take callbacks. Later versions keep that option, but ignore it.
  if (old.options?.legacyMode) return old.v4 ?? client;
  if (!hasMethods(client, "getSlotMaster") || hasMethods(client, "withTypeMapping")) return client;
  // In version 4, a cluster's `eval` ignores the key and picks any node, so route the command by its key here.
  return {
    eval: (script, { keys, arguments: values }) =>
      old.sendCommand(keys[0], false, ["EVAL", script, `${keys.length}`, ...keys, ...values]),
  };
}

/**
 * Waits until the client is connected. A command sent earlier would enter the client's offline queue, and could be sent
 * long after its call was aborted.
 */
export async function untilConnected(client: RedisClient, signal: AbortSignal): Promise<void> {
  for (let waited = 0; !isReady(client); waited += CONNECTING.interval) {
    if ("status" in client && SENDING_STATES.includes(client.status)) return;
    if ("isOpen" in client && !client.isOpen) {
      throw new Error("the Redis client is closed, or its connect() has not been called");
    }
    if (waited >= CONNECTING.maxWait) throw new Error("the Redis client is not connected");
    await sleep(CONNECTING.interval, signal);
    signal.throwIfAborted();
  }
}

function replyTexts(reply: unknown): string[] {
  if (!Array.isArray(reply)) throw new TypeError("the Redis client did not return the script's reply");
  return reply.map(replyText);
}
