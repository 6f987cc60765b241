/**
 * The servers in which contenders keep their lock or record.
 *
 * @module
 */

import { DURABLE_REDIS, freePort, Server, startPostgres, startRedis } from "../../../support/harness/servers.ts";
import type { Store } from "./contender.ts";
import { wantProgram } from "./installs.ts";

/** Postgres with its default settings. */
export const postgresStore: Store = async (enter) => {
  await wantProgram("initdb");
  return await startPostgres({ enter });
};

/** One Redis server. A `durable` one keeps every write through a crash, and any other keeps none. */
export function redisStore({ durable }: { readonly durable: boolean }): Store {
  return async (enter) => {
    await wantProgram("redis-server");
    return await startRedis({ enter, settings: durable ? DURABLE_REDIS : {} });
  };
}

/** An etcd cluster of one. */
export const etcdStore: Store = async (enter) => {
  await wantProgram("etcd");
  const [host, port] = ["127.0.0.1", await freePort()];
  const [url, peer] = [`http://${host}:${port}`, `http://${host}:${await freePort()}`];
  const folder = await Deno.makeTempDir({ prefix: "democracy_server_" });
  const command = [
    ...[...enter, "etcd", "--data-dir", folder, "--listen-client-urls", url, "--advertise-client-urls", url],
    ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", `default=${peer}`],
  ];
  const ready = /ready to serve client requests/u;
  const server = new Server({ host, port, folder }, { url, command, ready, crash: "SIGKILL" });
  try {
    await server.start();
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
};
