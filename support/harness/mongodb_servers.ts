/**
 * Throw-away MongoDB servers, alone or as a replica set. They take the test commands, such as `configureFailPoint`.
 *
 * @module
 */

import { launch, type Server } from "./servers.ts";
import { sleep } from "./waiting.ts";

/** How long a replica set may take to have a primary, in ms. */
const ELECTING = 60_000;

/** Starts one `mongod` with further flags. Its URL names the database `app`. */
export function startMongodb(...flags: readonly string[]): Promise<Server> {
  return launch({}, ({ host, port, folder }) => ({
    url: `mongodb://${host}:${port}/app`,
    command: [
      ...["mongod", "--bind_ip", host, "--port", `${port}`, "--dbpath", folder, "--nounixsocket"],
      ...["--wiredTigerCacheSizeGB", "0.25", "--setParameter", "diagnosticDataCollectionEnabled=false"],
      ...["--setParameter", "enableTestCommands=1", ...flags],
    ],
    ready: /Waiting for connections/u,
    crash: "SIGKILL",
  }));
}

/** Runs a command in the database `admin` of this very server. */
export async function administer(server: Server, command: Record<string, unknown>): Promise<Record<string, unknown>> {
  const { MongoClient } = await import("npm:mongodb@8");
  const client = new MongoClient(server.url, { directConnection: true, serverSelectionTimeoutMS: 5000 });
  try {
    return await client.db("admin").command(command);
  } finally {
    await client.close();
  }
}

/** Three servers. Disposing of it stops them and removes their data. */
export class ReplicaSet implements AsyncDisposable {
  readonly servers: readonly Server[];
  readonly url: string;
  readonly #lost = new Set<Server>();

  constructor(servers: readonly Server[]) {
    this.servers = servers;
    this.url = `mongodb://${servers.map(({ host, port }) => `${host}:${port}`).join(",")}/app?replicaSet=set`;
  }

  /** Waits for a server that takes writes. */
  async primary(): Promise<Server> {
    for (const end = performance.now() + ELECTING; performance.now() < end; await sleep(100)) {
      for (const server of this.#remaining()) {
        const hello = await administer(server, { hello: 1 }).catch(() => undefined);
        if (hello?.isWritablePrimary) return server;
      }
    }
    throw new Error(`The replica set has no primary after ${ELECTING} ms`);
  }

  /** Crashes the primary for good, and does not wait for the next. */
  async losePrimary(): Promise<void> {
    const primary = await this.primary();
    this.#lost.add(primary);
    await primary.stop();
  }

  /** Crashes all servers, starts them again, and waits for a primary. */
  async restart(): Promise<void> {
    await Promise.all(this.#remaining().map((server) => server.stop()));
    await Promise.all(this.#remaining().map((server) => server.start()));
    await this.primary();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server[Symbol.asyncDispose]()));
  }

  #remaining(): Server[] {
    return this.servers.filter((server) => !this.#lost.has(server));
  }
}

/** Starts a replica set of three, which replaces a primary that has been silent for `electionTimeout` ms. */
export async function startReplicaSet(electionTimeout = 2000): Promise<ReplicaSet> {
  const starts = await Promise.allSettled([0, 1, 2].map(() => startMongodb("--replSet", "set", "--oplogSize", "50")));
  const set = new ReplicaSet(starts.flatMap((start) => start.status === "fulfilled" ? [start.value] : []));
  try {
    for (const start of starts) if (start.status === "rejected") throw start.reason;
    const members = set.servers.map(({ host, port }, _id) => ({ _id, host: `${host}:${port}` }));
    const settings = { electionTimeoutMillis: electionTimeout, heartbeatIntervalMillis: 200 };
    await administer(set.servers[0]!, { replSetInitiate: { _id: "set", members, settings } });
    await stepUp(set.servers[0]!);
    // A server that is still copying the data could not succeed the primary.
    const writeConcern = { w: members.length, wtimeout: ELECTING };
    await administer(await set.primary(), { appendOplogNote: 1, data: {}, writeConcern });
    return set;
  } catch (error) {
    await set[Symbol.asyncDispose]();
    throw error;
  }
}

/** Makes a server the primary, without a wait for the election timeout. */
export async function stepUp(server: Server): Promise<void> {
  for (const end = performance.now() + ELECTING; performance.now() < end; await sleep(100)) {
    if ((await administer(server, { hello: 1 })).isWritablePrimary) return;
    // It refuses until it is a secondary and can reach a majority.
    await administer(server, { replSetStepUp: 1 }).catch(() => {});
  }
  throw new Error(`The server on port ${server.port} is not the primary after ${ELECTING} ms`);
}
