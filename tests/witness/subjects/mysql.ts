/**
 * MariaDB and MySQL, for the suite that all stores share.
 *
 * @module
 */

import { startMariadb, startMysql } from "../../../support/harness/mysql_servers.ts";
import { missingServer, type Server } from "../../../support/harness/servers.ts";
import { mysql } from "../../../src/witness/mysql.ts";
import type { RunningStore, Subject } from "./subject.ts";

function running(server: Server): RunningStore {
  const { url } = server;
  return {
    url,
    byUrl: async () => mysql(url, { proofs: false, driver: await import("npm:mysql2@3") }),
    async byClient() {
      const pool = (await import("npm:mysql2@3/promise")).createPool(url);
      return { witness: mysql(pool, { proofs: false }), [Symbol.asyncDispose]: () => pool.end() };
    },
    async restart() {
      await server.stop();
      await server.start();
    },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

export const MARIADB: Subject = {
  name: "MariaDB",
  missing: () => missingServer("mariadb"),
  start: async () => running(await startMariadb()),
};

export const MYSQL: Subject = {
  name: "MySQL",
  missing: () => missingServer("mysql"),
  start: async () => running(await startMysql()),
};
