/**
 * The servers, each of which syncs every write, and their counts of statements.
 *
 * @module
 */

import { KV_TOKEN, startKvConnect } from "../../../support/harness/deno_kv_servers.ts";
import { administer, startMongodb } from "../../../support/harness/mongodb_servers.ts";
import { startMariadb } from "../../../support/harness/mysql_servers.ts";
import { capture } from "../../../support/base/process.ts";
import { startMinio } from "../../../support/harness/s3_servers.ts";
import { DURABLE_REDIS, type Server, startPostgres, startRedis } from "../../../support/harness/servers.ts";

const COUNTING = { shared_preload_libraries: "pg_stat_statements", "pg_stat_statements.max": "50000" };
/** The unit of the times in `/proc/PID/stat`, in ms. */
const TICK = 10;

/** A kind of server. */
export interface Database {
  /** The function that makes a witness of it, and the package of its driver. */
  readonly witness: "postgres" | "redis" | "mysql" | "mongodb" | "s3" | "denoKv";
  readonly driver: string;
  readonly programs: readonly string[];
  start(): Promise<Server>;
  /** Returns how many statements or commands it has run, if it counts them. */
  statements?(server: Server): Promise<number>;
}

export const POSTGRES: Database = {
  witness: "postgres",
  driver: "pg",
  programs: ["initdb", "psql"],
  start: startCounting,
  statements: (server) =>
    psql(server, "SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'"),
};

export const REDIS: Database = {
  witness: "redis",
  driver: "ioredis",
  programs: ["redis-server", "redis-cli"],
  start: () => startRedis({ settings: DURABLE_REDIS }),
  statements: ({ url }) => numberFrom("redis-cli", ["-u", url, "info", "stats"], /(?<=total_commands_processed:)\d+/u),
};

export const MARIADB: Database = {
  witness: "mysql",
  driver: "mysql2",
  programs: ["mariadbd", "mariadb"],
  start: startMariadb,
  statements: ({ folder }) =>
    numberFrom("mariadb", [
      "--no-defaults",
      "-uroot",
      `-S${folder}/mysql.sock`,
      "-eSHOW GLOBAL STATUS LIKE 'Questions'",
    ]),
};

export const MONGODB: Database = {
  witness: "mongodb",
  driver: "mongodb",
  programs: ["mongod"],
  start: startMongodb,
  statements: async (server) => Object(await administer(server, { serverStatus: 1 })).network.numRequests,
};

export const MINIO: Database = { witness: "s3", driver: "@aws-sdk/client-s3", programs: ["minio"], start: startMinio };

export const KV_CONNECT: Database = {
  witness: "denoKv",
  driver: "@deno/kv",
  programs: [],
  start(): Promise<Server> {
    Deno.env.set("DENO_KV_ACCESS_TOKEN", KV_TOKEN);
    return startKvConnect();
  },
};

async function startCounting(): Promise<Server> {
  const server = await startPostgres({ settings: COUNTING });
  try {
    await psql(server, "CREATE EXTENSION pg_stat_statements");
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}

function psql({ url }: Server, text: string): Promise<number> {
  return numberFrom("psql", ["-XqAt", "-c", text, url]);
}

async function numberFrom(program: string, args: string[], pattern = /\d+/u): Promise<number> {
  const { ok, stdout, stderr } = await capture(program, args);
  if (!ok) throw new Error(`"${program} ${args.join(" ")}" failed: ${stderr.trim()}`);
  return Number(pattern.exec(stdout)?.[0]);
}

/** Returns the ms of CPU that the server's processes have used, also those that have ended. */
export function serverCpuOf({ pid }: Server): number {
  const children = Deno.readTextFileSync(`/proc/${pid}/task/${pid}/children`).match(/\d+/gu) ?? [];
  return [pid, ...children].map(Number).reduce((sum, each) => sum + ticksOf(each) * TICK, 0);
}

function ticksOf(pid: number): number {
  try {
    const fields = Deno.readTextFileSync(`/proc/${pid}/stat`).split(") ")[1]!.split(" ");
    return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  } catch {
    // It has ended since it was listed, and counts for its parent from now on.
    return 0;
  }
}
