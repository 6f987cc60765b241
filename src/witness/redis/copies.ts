/**
 * Opens the witness's own connection with the settings of the application's client, called a _copy_ here. If that is
 * not possible, the witness sends its commands through the application's client.
 *
 * @module
 */

import { setTimeout } from "node:timers";
import { ON_CHANGING } from "../../base/change_advice.ts";
import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { callOptionsOf } from "../../contracts/store_calls.ts";
import { endsWithin, unlessAborted } from "../../base/waits.ts";
import { hasMethods } from "../clients.ts";
import { BORROWING_TIME, type Connector, type Owner, sharingWarning, tryOpening } from "../connection/link.ts";
import { reasonOf } from "../connection/reason.ts";
import { evaluateThrough, isReady, type RedisClient, untilConnected } from "./client.ts";
import { keyLink } from "./key.ts";
import { ioredisSettings, nodeRedisSocket, openIoredis, openNodeRedis } from "./nodes.ts";
import { neverTraced } from "../../base/tracing.ts";

const REDIS_SHARING = {
  kind: sharingWarning(
    "it cannot copy this kind of client",
    `Pass a client of ioredis with the same settings, or the store's URL. ${ON_CHANGING.client}`,
  ),
  database: sharingWarning("the server refuses CLIENT INFO, which tells the client's database"),
  refused: sharingWarning(
    "it could not connect with the client's options",
    "Put the login into those, and leave at least one of the server's connections free for each member",
  ),
};
/**
 * The least time between two checks, by the calls of jobs, of which database the application's client has selected, in
 * ms.
 */
const SELECT_CHECK_INTERVAL = 1000;
/**
 * How long a call waits to learn the client's database, in ms. The client may be busy or silent, so the call then goes
 * on with the previous answer.
 */
const SELECT_CHECK_WAIT = 100;
/**
 * Matches the error for a command that an ACL denies or that the server lacks. "ERR max number of clients" is neither.
 */
const NO_SUCH_COMMAND = /^(?:NOPERM|ERR(?! max number))\b/u;

/** Returns the connector, or throws a TypeError. */
export function redisCopies(client: RedisClient): Connector {
  const shared = evaluateThrough(client);
  // Do not copy a client that has `_mgr`. It switches between servers by itself, and a copy might choose another
  // server.
  if (!hasMethods(client, "duplicate") || "_mgr" in client) {
    return { open: (owner) => keyLink(shared, owner), advice: () => REDIS_SHARING.kind };
  }
  const selected = new SelectedDatabase(client);
  return {
    async open(owner) {
      const database = await selected.get(owner.closed).catch(async (error) => {
        // A client reports why it cannot connect only to its event listeners. Try a copy, which throws the real reason.
        if (!owner.closed.aborted) await copyOf(client, 0, owner);
        throw error;
      });
      if (database === undefined) {
        owner.warn(REDIS_SHARING.database);
        return keyLink(shared, owner);
      }
      try {
        const copy = await neverTraced(() => tryOpening(owner, (own) => copyOf(client, database, own)));
        const evaluate = evaluateThrough(copy);
        return keyLink(async (script, key, values, signal) => {
          const isStill = await selected.isStill(database, callOptionsOf(signal)?.priority === "voters");
          if (!isStill) owner.onLost();
          signal.throwIfAborted();
          return (isStill ? evaluate : shared)(script, key, values, signal);
        }, owner);
      } catch (error) {
        if (owner.closed.aborted || !isReady(client)) throw error;
        await ping(client);
        setTimeout(owner.onLost, BORROWING_TIME).unref();
        owner.warn(REDIS_SHARING.refused);
        return keyLink(shared, owner);
      }
    },
  };
}

/**
 * Tracks which database the application's client has selected, by asking the server. The client's options do not show a
 * `select()`, and a copy in another database would elect a second leader.
 */
class SelectedDatabase {
  readonly #client: RedisClient;
  #answer: { readonly database: number | undefined } | undefined;
  #asking: Promise<unknown> | undefined;
  #asksAt = 0;

  constructor(client: RedisClient) {
    this.#client = client;
  }

  /**
   * Resolves to the database's number, or to undefined if the server does not tell. Only the first call waits for the
   * client. Later ones return the latest answer.
   */
  async get(signal: AbortSignal): Promise<number | undefined> {
    if (this.#answer === undefined) {
      await untilConnected(this.#client, signal);
      await unlessAborted(this.#ask(), signal);
    }
    return this.#answer!.database;
  }

  /**
   * Whether the client is still in `database`. A program may call `select()` late in its start, so this asks again from
   * time to time, and before every call for the cluster's record (`isForVoters`), which can grant a lease.
   */
  async isStill(database: number, isForVoters: boolean): Promise<boolean> {
    const isDue = isForVoters || (this.#asking === undefined && performance.now() >= this.#asksAt);
    if (isDue && isReady(this.#client)) {
      await endsWithin(this.#ask(), SELECT_CHECK_WAIT, SYSTEM_CLOCK);
    }
    return this.#answer!.database === database;
  }

  #ask(): Promise<unknown> {
    this.#asksAt = performance.now() + SELECT_CHECK_INTERVAL;
    return this.#asking ??= databaseOf(this.#client)
      .then((database) => this.#answer = { database: database ?? this.#answer?.database })
      .finally(() => this.#asking = undefined);
  }
}

async function databaseOf(client: RedisClient): Promise<number | undefined> {
  if (isCluster(client)) return 0;
  try {
    // Only in lower case does ioredis keep this command out of an automatic pipeline. The application's commands would
    // join that pipeline, and go untraced with it.
    const info = "status" in client
      ? await Object(client).call?.("client", "INFO")
      : await commandsOf(client).sendCommand(...hasMethods(client, "getSentinelNode") ? [false] : [], [
        "CLIENT",
        "INFO",
      ]);
    const [, digits] = / db=(\d+)/u.exec(String(info)) ?? [];
    if (digits !== undefined) return Number(digits);
  } catch (error) {
    if (!NO_SUCH_COMMAND.test(reasonOf(error))) throw error;
  }
  const noted = Object(client).condition?.select;
  return noted === undefined ? undefined : Number(noted);
}

async function copyOf(client: RedisClient, database: number, owner: Owner): Promise<RedisClient> {
  const original = Object(client);
  let copy: RedisClient;
  if ("status" in client) {
    const settings = isCluster(client)
      ? [[], { lazyConnect: true, clusterRetryStrategy: () => null }]
      : [{ ...ioredisSettings(owner), db: database, sentinelRetryStrategy: () => null }];
    copy = await openIoredis(original.duplicate(...settings), owner);
  } else {
    const socket = { ...original.options?.socket, ...nodeRedisSocket(owner) };
    // `defaults` holds the options for a cluster's nodes. Version 4 of `redis` does not expose them.
    const { defaults } = original._options ?? {};
    const nodes = original._options &&
      { defaults: { ...defaults, socket: { ...defaults?.socket, ...nodeRedisSocket(owner) } } };
    copy = await openNodeRedis(
      original.duplicate({ socket, ...nodes, legacyMode: false, clientSideCache: undefined }),
      owner,
    );
    // Select the database with a command, because a `url` among the client's options would override the option
    // `database`.
    if (hasMethods(copy, "select") && database !== (original.options?.database ?? 0)) {
      await Object(copy).select(database);
    }
  }
  // Test the copy. It is not logged in if the application gave its password to `auth()` and not in the options.
  await ping(copy);
  return copy;
}

async function ping(client: RedisClient): Promise<void> {
  try {
    await commandsOf(client).ping?.();
  } catch (error) {
    if (!NO_SUCH_COMMAND.test(reasonOf(error))) throw error;
  }
}

function commandsOf(client: RedisClient): { ping?(): unknown; sendCommand(...values: unknown[]): unknown } {
  return (Object(client).options?.legacyMode && Object(client).v4) || Object(client);
}

function isCluster(client: RedisClient): boolean {
  return Object(client).isCluster === true || hasMethods(client, "getSlotMaster");
}
