/**
 * MariaDB and MySQL.
 *
 * @module
 */

import { mysql } from "../../../src/witness/mysql.ts";
import { startMariadb, startMysql } from "../../../support/harness/mysql_servers.ts";
import { callbacks, promises } from "../mysql_clients.ts";
import { ending } from "../postgres_clients.ts";
import { type Client, type Fault, NO_PROOFS, type Opened, PASSWORD, type Seat, type Store } from "./store.ts";

const urlOf = ({ authority, name }: Seat): string => `mysql://${authority}/${name}`;

const BY_URL: Client = {
  open: (seat) => ({
    witness: mysql(`${urlOf(seat)}?allowPublicKeyRetrieval=true`, { ...NO_PROOFS, driver: callbacks }),
  }),
};

function onClient(client: Awaited<ReturnType<typeof promises.createConnection>>): Opened {
  return {
    witness: mysql(client, NO_PROOFS),
    use: async () =>
      (await client.query("SELECT @@innodb_lock_wait_timeout, @@lock_wait_timeout, @@max_statement_time"))[0],
    end: () => client.end().catch(() => {}),
  };
}

async function startOne(start: typeof startMysql, stack: AsyncDisposableStack, names: readonly string[]) {
  const primary = stack.use(await start({ settings: { "max-connections": "600" } }));
  const root = { uri: primary.url, connectTimeout: 60_000, multipleStatements: true };
  const admin = stack.use(ending(promises.createPool({ ...root, connectionLimit: 2 })));
  const run = async (sql: string) => (await admin.query(sql))[0] as Record<string, string>[];
  for (const name of names) {
    await run(
      `CREATE DATABASE ${name}; CREATE USER ${name} IDENTIFIED BY '${PASSWORD}'; GRANT ALL ON ${name}.* TO ${name}`,
    );
  }
  const hold = async (statement: string) => {
    const connection = (await promises.createConnection(root)).on("error", () => {});
    // At the default level, a scan also locks the rows that do not match.
    await connection.query(`SET TRANSACTION ISOLATION LEVEL READ COMMITTED; BEGIN; ${statement}`);
    return () => connection.end();
  };
  const alter = (during: string, after: string): Fault => async ({ name }) => {
    await run(`ALTER USER ${name} ${during}`);
    return () => run(`ALTER USER ${name} ${after}`);
  };
  const faults: Record<string, Fault> = {
    wrongPassword: alter("IDENTIFIED BY 'other'", `IDENTIFIED BY '${PASSWORD}'`),
    full: alter("WITH MAX_USER_CONNECTIONS -1", "WITH MAX_USER_CONNECTIONS 0"),
    async failingCalls({ name }) {
      await run(`ALTER TABLE ${name}.democracy_witness RENAME COLUMN value TO other`);
      return () => run(`ALTER TABLE ${name}.democracy_witness RENAME COLUMN other TO value`);
    },
    lockedRows: ({ name }) => hold(`UPDATE ${name}.democracy_witness SET value = '' WHERE \`key\` LIKE '%locked%'`),
    lockedTable: ({ name }) => hold(`LOCK TABLES ${name}.democracy_witness WRITE`),
  };
  const sessions = async () =>
    (await run("SHOW PROCESSLIST")).map(({ User, Command }) => ({ name: User!, isBusy: Command !== "Sleep" }));
  return { port: primary.port, primary, faults, sessions, run };
}

export const MARIADB: Store = {
  name: "MariaDB",
  needs: ["mariadb"],
  clients: {
    "URL": BY_URL,
    "pool": { open: (seat) => onClient(promises.createPool(urlOf(seat))) },
    "connection": {
      isNightly: true,
      isSingle: true,
      without: ["noPassword"],
      open: async (seat) => onClient((await promises.createConnection(urlOf(seat))).on("error", () => {})),
    },
  },
  async start(stack, names) {
    const first = await startOne(startMariadb, stack, names);
    const second = await startOne(startMariadb, stack, names);
    await second.run("SET GLOBAL read_only = ON");
    const replica: Fault = async ({ name, relay }) => {
      const [table] = await first.run(`SHOW CREATE TABLE ${name}.democracy_witness`);
      await second.run(`USE ${name}; ${table!["Create Table"]}`);
      return relay.divert(second);
    };
    return { ...first, faults: { ...first.faults, replica } };
  },
};

/** It differs from MariaDB in its logins and time limits. The other scenes would each need another start of a server. */
export const MYSQL: Store = {
  name: "MySQL",
  needs: ["mysql"],
  without: ["replica", "full", "restart"],
  clients: { "URL": { ...BY_URL, isNightly: true } },
  start: (stack, names) => startOne(startMysql, stack, names),
};
