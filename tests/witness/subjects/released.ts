/**
 * Postgres, Redis and the directory of `local()`.
 *
 * @module
 */

import {
  DURABLE_REDIS,
  missingServer,
  type Server,
  startPostgres,
  startRedis,
} from "../../../support/harness/servers.ts";
import { local, postgres, redis } from "../../../src/witness/mod.ts";
import { openPool, pg } from "../postgres_clients.ts";
import { io, ioredis } from "../redis_clients.ts";
import type { RunningStore, Subject } from "./subject.ts";

const NO_PROOFS = { proofs: false };

function onServer(server: Server): Omit<RunningStore, "byUrl" | "byClient"> {
  return {
    url: server.url,
    restart: () => server.stop().then(() => server.start()),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

export const POSTGRES: Subject = {
  name: "Postgres",
  missing: () => missingServer("postgres"),
  async start() {
    const server = await startPostgres();
    return {
      ...onServer(server),
      byUrl: () => Promise.resolve(postgres(server.url, { ...NO_PROOFS, driver: pg })),
      byClient() {
        const pool = openPool(server.url);
        return Promise.resolve({ witness: postgres(pool, NO_PROOFS), [Symbol.asyncDispose]: () => pool.end() });
      },
    };
  },
};

export const REDIS: Subject = {
  name: "Redis",
  missing: () => missingServer("redis"),
  async start() {
    const server = await startRedis({ settings: DURABLE_REDIS });
    return {
      ...onServer(server),
      byUrl: () => Promise.resolve(redis(server.url, { ...NO_PROOFS, driver: ioredis })),
      async byClient() {
        const client = await io(new ioredis.Redis(server.url));
        return { witness: redis(client, NO_PROOFS), [Symbol.asyncDispose]: client[Symbol.asyncDispose] };
      },
    };
  },
};

export const LOCAL: Subject = {
  name: "local()",
  missing: () => Promise.resolve(undefined),
  async start() {
    const directory = await Deno.makeTempDir({ prefix: "democracy_subject_" });
    const open = () => local("billing", { directory }).witness;
    return {
      url: "local:billing",
      environment: { DEMOCRACY_WITNESS_DIRECTORY: directory },
      byUrl: () => Promise.resolve(open()),
      byClient: () => Promise.resolve({ witness: open(), [Symbol.asyncDispose]: () => Promise.resolve() }),
      [Symbol.asyncDispose]: () => Deno.remove(directory, { recursive: true }),
    };
  },
};
