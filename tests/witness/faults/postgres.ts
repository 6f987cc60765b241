/**
 * Postgres, directly and through PgBouncer.
 *
 * @module
 */

import { postgres } from "../../../src/witness/postgres.ts";
import { type Server, startPgBouncer, startPostgres } from "../../../support/harness/servers.ts";
import { openClient, openPool, pg, POSTGRES_JS_VERSIONS, postgresJs } from "../postgres_clients.ts";
import { type Client, type Fault, NO_PROOFS, type Opened, PASSWORD, type Seat, type Store } from "./store.ts";

const SETTINGS = "SELECT current_setting('lock_timeout') AS locks, current_setting('statement_timeout') AS statements";

const urlOf = ({ authority }: Seat): string => `postgres://${authority}/postgres`;

function byUrl(driver: object): Client {
  return { open: (seat) => ({ witness: postgres(urlOf(seat), { ...NO_PROOFS, schema: seat.name, driver }) }) };
}

function onPg(client: pg.Pool | pg.Client, { name }: Seat): Opened {
  return {
    witness: postgres(client, { ...NO_PROOFS, schema: name }),
    use: async () => (await client.query(SETTINGS)).rows,
    idle: () => client.idleCount ?? 0,
    end: () => client.end(),
  };
}

function onPostgresJs(driver: typeof postgresJs): Client {
  return {
    lendsIn: ["full"],
    open(seat) {
      const sql = driver(urlOf(seat), { max: 1 });
      return {
        witness: postgres(sql, { ...NO_PROOFS, schema: seat.name, driver }),
        use: async () => [...await sql.unsafe(SETTINGS)],
        end: () => sql.end({ timeout: 0 }),
      };
    },
  };
}

const POOL: Client = { lendsIn: ["full"], open: (seat) => onPg(openPool(urlOf(seat), { idleTimeoutMillis: 0 }), seat) };

async function startPair(stack: AsyncDisposableStack, names: readonly string[]) {
  const rules = ["host all,replication postgres samenet trust", "host all all samenet scram-sha-256"];
  const settings = { max_connections: "600", fsync: "off", autovacuum: "off", shared_buffers: "16MB" };
  const primary = stack.use(await startPostgres({ rules, settings }));
  const admin = stack.use(openPool(primary.url, { max: 2 }));
  for (const name of names) {
    await admin.query(`CREATE USER ${name} PASSWORD '${PASSWORD}'; CREATE SCHEMA AUTHORIZATION ${name}`);
  }
  const standby = stack.use(await startPostgres({ rules, settings, primary }));
  const hold = async (statement: string) => {
    const client = await openClient(primary.url);
    await client.query(`BEGIN; ${statement}`);
    return () => client.end();
  };
  const alter = (during: string, after: string): Fault => async ({ name }) => {
    await admin.query(`ALTER ROLE ${name} ${during}`);
    return () => admin.query(`ALTER ROLE ${name} ${after}`);
  };
  const faults: Record<string, Fault> = {
    wrongPassword: alter("PASSWORD 'other'", `PASSWORD '${PASSWORD}'`),
    full: alter("CONNECTION LIMIT 0", "CONNECTION LIMIT -1"),
    async failingCalls({ name }) {
      await admin.query(`REVOKE ALL ON ${name}.democracy_witness FROM ${name}`);
      return () => admin.query(`GRANT ALL ON ${name}.democracy_witness TO ${name}`);
    },
    lockedRows: ({ name }) => hold(`UPDATE ${name}.democracy_witness SET value = '' WHERE key LIKE '%locked%'`),
    lockedTable: ({ name }) => hold(`LOCK ${name}.democracy_witness`),
    replica: ({ relay }) => relay.divert(standby),
  };
  const sessions = async () =>
    (await admin.query(`SELECT usename AS name, state <> 'idle' AS "isBusy" FROM pg_stat_activity`)).rows;
  return { port: primary.port, primary, standby, faults, sessions };
}

export const POSTGRES: Store = {
  name: "Postgres",
  needs: ["postgres"],
  clients: {
    "URL with pg": byUrl(pg),
    "URL with postgres.js": { ...byUrl(postgresJs), isNightly: true },
    "pg Pool": POOL,
    "pg Client": {
      isNightly: true,
      isShared: true,
      isSingle: true,
      staysSilent: true,
      without: ["wrongPassword", "noPassword", "replica", "full", "restart"],
      open: async (seat) => onPg(await openClient(urlOf(seat)), seat),
    },
    "postgres.js": onPostgresJs(postgresJs),
    "the oldest postgres.js": { ...onPostgresJs(POSTGRES_JS_VERSIONS.at(-1)!), isNightly: true },
  },
  start: startPair,
};

export const PGBOUNCER: Store = {
  name: "PgBouncer",
  needs: ["postgres", "pgbouncer"],
  clients: { "URL with postgres.js": byUrl(postgresJs), "pg Pool": { ...POOL, isNightly: true } },
  async start(stack, names) {
    const { primary, standby, faults, sessions } = await startPair(stack, names);
    const start = async (server: Server, password: string, max_client_conn = "600") => {
      const auth_file = `${server.folder}/${password}.txt`;
      await Deno.writeTextFile(auth_file, names.map((name) => `"${name}" "${password}"\n`).join(""), { mode: 0o644 });
      const settings = { auth_type: "md5", auth_file, max_client_conn, server_login_retry: "1" };
      return stack.use(await startPgBouncer(server, { settings }));
    };
    const divertTo = (server: Server): Fault => ({ relay }) => relay.divert(server);
    return {
      primary,
      faults: {
        ...faults,
        wrongPassword: divertTo(await start(primary, "other")),
        replica: divertTo(await start(standby, PASSWORD)),
        full: divertTo(await start(primary, PASSWORD, "0")),
      },
      port: (await start(primary, PASSWORD)).port,
      // The idle ones are PgBouncer's.
      sessions: async () => (await sessions()).filter(({ isBusy }) => isBusy),
    };
  },
};
