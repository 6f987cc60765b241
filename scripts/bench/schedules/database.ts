/**
 * A Postgres server that counts its statements.
 *
 * @module
 */

import { capture } from "../../../tests/support/harness/process.ts";
import { type Server, startPostgres } from "../../../tests/support/harness/servers.ts";

const COUNTING = { shared_preload_libraries: "pg_stat_statements", "pg_stat_statements.max": "50000" };
/** The unit of the times in `/proc/PID/stat`, in ms. */
const TICK = 10;

/** Starts a server that has default settings otherwise. */
export async function startCounting(): Promise<Server> {
  const server = await startPostgres({ settings: COUNTING });
  try {
    await numberFrom(server, "CREATE EXTENSION pg_stat_statements");
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}

/** Runs a statement, and returns its one value. */
export async function numberFrom({ url }: Server, text: string): Promise<number> {
  const { ok, stdout, stderr } = await capture("psql", ["-XqAt", "-c", text, url]);
  if (!ok) throw new Error(`"${text}" failed: ${stderr.trim()}`);
  return Number(stdout);
}

/** Returns how many statements the server has run, apart from these counts. */
export function statementsOf(server: Server): Promise<number> {
  return numberFrom(server, "SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'");
}

/** Returns the ms of CPU that the server's processes have used, also those that have ended. */
export function serverCpuOf({ folder }: Server): number {
  const pid = parseInt(Deno.readTextFileSync(`${folder}/postmaster.pid`));
  const children = Deno.readTextFileSync(`/proc/${pid}/task/${pid}/children`).match(/\d+/gu) ?? [];
  return [pid, ...children.map(Number)].reduce((sum, each) => sum + ticksOf(each) * TICK, 0);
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
