/**
 * Connects with the settings of the application's client, or else through that client.
 *
 * @module
 */

import { unlessAborted } from "../../base/waits.ts";
import { hasMethods, replyText } from "../clients.ts";
import { type Connector, type Owner, sharingWarning, tryOpening } from "../connection/link.ts";
import { reasonOf } from "../connection/reason.ts";
import { evaluateThrough, isReady, type RedisClient, untilConnected } from "./client.ts";
import { keyLink } from "./key.ts";
import { IOREDIS_SETTINGS, nodeRedisSocket, openIoredis, openNodeRedis } from "./nodes.ts";

const REDIS_SHARING = {
  kind: sharingWarning("it cannot copy this kind of client"),
  database: sharingWarning("the server refuses CLIENT INFO, which tells the client's database"),
  refused: sharingWarning(
    "it could not connect with the client's options",
    "Put the login into those, and leave at least one of the server's connections free for each member",
  ),
};
/** How the server refuses a command that an ACL hides, or that it lacks. */
const NO_SUCH_COMMAND = /^(?:NOPERM|ERR(?! max number))\b/u;

/** Returns the connector, or throws a TypeError. */
export function redisCopies(client: RedisClient): Connector {
  const shared = evaluateThrough(client);
  // A client with `_mgr` moves between servers by itself, and a copy might choose another.
  if (!hasMethods(client, "duplicate") || "_mgr" in client) {
    return { open: (owner) => keyLink(shared, owner), advice: () => REDIS_SHARING.kind };
  }
  let asked: Promise<number | undefined> | undefined;
  return {
    holdsProcess: isCluster(client) || isSentinel(client),
    async open(owner) {
      asked ??= databaseOf(client, owner.closed).catch((error) => {
        asked = undefined;
        throw error;
      });
      const database = await unlessAborted(asked, owner.closed).catch(async (error) => {
        // A client tells only its listeners why it cannot connect. A copy fails in the same way.
        if (!owner.closed.aborted) await copyOf(client, 0, owner);
        throw error;
      });
      if (database === undefined) {
        owner.warn(REDIS_SHARING.database);
        return keyLink(shared, owner);
      }
      try {
        return keyLink(evaluateThrough(await tryOpening(owner, (own) => copyOf(client, database, own))), owner);
      } catch (error) {
        if (owner.closed.aborted || !isReady(client)) throw error;
        await ping(client);
        owner.warn(REDIS_SHARING.refused);
        return keyLink(shared, owner);
      }
    },
  };
}

/** The options do not show a `select()`, and a copy in another database would elect another leader. */
async function databaseOf(client: RedisClient, signal: AbortSignal): Promise<number | undefined> {
  if (isCluster(client)) return 0;
  await untilConnected(client, signal);
  if ("status" in client) return await ping(client).then(() => Number(Object(client).condition?.select ?? 0));
  try {
    const info = await commandsOf(client).sendCommand(...isSentinel(client) ? [false] : [], ["CLIENT", "INFO"]);
    const [, digits] = / db=(\d+)/u.exec(replyText(info)) ?? [];
    return digits === undefined ? undefined : Number(digits);
  } catch (error) {
    if (NO_SUCH_COMMAND.test(reasonOf(error))) return undefined;
    throw error;
  }
}

async function copyOf(client: RedisClient, database: number, owner: Owner): Promise<RedisClient> {
  const original = Object(client);
  let copy: RedisClient;
  if ("status" in client) {
    const settings = isCluster(client)
      ? [[], { lazyConnect: true, clusterRetryStrategy: () => null }]
      : [{ ...IOREDIS_SETTINGS, db: database, sentinelRetryStrategy: () => null }];
    copy = await openIoredis(original.duplicate(...settings), owner);
  } else {
    const socket = { ...original.options?.socket, ...nodeRedisSocket(owner) };
    copy = await openNodeRedis(original.duplicate({ socket, legacyMode: false, clientSideCache: undefined }), owner);
    // A URL among the options would override `database`.
    if (hasMethods(copy, "select") && database !== (original.options?.database ?? 0)) {
      await Object(copy).select(database);
    }
  }
  // This fails if the application has logged in with `auth()`.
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
  return Object(client).options?.legacyMode ? Object(client).v4 : Object(client);
}

function isCluster(client: RedisClient): boolean {
  return Object(client).isCluster === true || hasMethods(client, "getSlotMaster");
}

function isSentinel(client: RedisClient): boolean {
  return Boolean(Object(client).options?.sentinels) || hasMethods(client, "getSentinelNode");
}
