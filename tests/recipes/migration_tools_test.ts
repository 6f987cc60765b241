/** Prisma and Drizzle set up a new database inside `runOnce`, and leave the tables of the witness and the fence alone. */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { mustRun } from "../support/harness/process.ts";
import { missingServer, startPostgres } from "../support/harness/servers.ts";
import { Project } from "./project.ts";

const PACKAGES = ["pg@8", "prisma@6.19", "@prisma/adapter-pg@7", "drizzle-kit@0.31", "drizzle-orm@0.44"];

/** Runs a Node program as the job of that name, between two fenced transactions. */
const JOB = `
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import pg from "pg";
import { Democracy } from "@polis/democracy";
import { fence } from "@polis/democracy/fence";
import { runOnce } from "@polis/democracy/jobs";
import { postgres } from "@polis/democracy/witness";

const [url, name, ...args] = process.argv.slice(2);
// With these, Prisma neither downloads its engines nor reports anything.
const offline = { CHECKPOINT_DISABLE: "1", PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, PRISMA_QUERY_ENGINE_LIBRARY: process.execPath };
const env = { ...process.env, ...offline, DATABASE_URL: url };
const pool = new pg.Pool({ connectionString: url });
const democracy = new Democracy({ cluster: "shop", source: "127.0.0.1:0", witness: postgres(pool, { proofs: false }) });
async function swapProgress(run, next) {
  const tx = await pool.connect();
  await tx.query("BEGIN");
  const { progress, save } = await fence(tx, run);
  await save(next);
  await tx.query("COMMIT");
  tx.release();
  return progress;
}
await runOnce(democracy, name, async (run) => {
  console.log("the job runs");
  await swapProgress(run, "kept");
  console.log((await promisify(execFile)(process.execPath, args, { env }).catch((error) => {
    console.error(error);
    process.exit(1);
  })).stdout);
  console.log("the progress is", await swapProgress(run, "done"));
});
await democracy.close();
await pool.end();
`;

const PRISMA_FILES = {
  "schema.prisma": 'datasource db {\n  provider = "postgresql"\n  url = env("DATABASE_URL")\n}\n',
  "migrations/1_orders/migration.sql": "CREATE TABLE orders (id integer PRIMARY KEY);",
  "prisma.config.mjs": `
    import { PrismaPg } from "@prisma/adapter-pg";
    const adapter = async () => new PrismaPg({ connectionString: process.env.DATABASE_URL });
    export default { schema: "schema.prisma", engine: "js", experimental: { adapter: true }, adapter };`,
};

const DRIZZLE_SCHEMA = `
  import { integer, pgTable } from "drizzle-orm/pg-core";
  export const orders = pgTable("orders", { id: integer("id").primaryKey() });`;

const why = await missingServer("postgres");
const ignore = why !== undefined;

Deno.test(
  `migration tools work beside the tables${ignore ? ` (skipped: ${why})` : ""}`,
  { ignore },
  async ({ step }) => {
    await using server = await startPostgres({ settings: { fsync: "off" } });
    await using project = new Project();
    await project.install(PACKAGES);
    const files = { ...PRISMA_FILES, "tables.ts": DRIZZLE_SCHEMA, "job.mjs": JOB };
    for (const [path, text] of Object.entries(files)) project.write(path, text);
    const push = ["node_modules/drizzle-kit/bin.cjs", "push", "--dialect=postgresql", "--schema=./tables.ts"];
    const commands: Record<string, (url: string) => string[]> = {
      prisma: () => ["node_modules/prisma/build/index.js", "migrate", "deploy"],
      drizzle: (url) => [...push, `--url=${url}`],
      drizzle_force: (url) => [...push, `--url=${url}`, "--force"],
    };
    for (const [name, commandFor] of Object.entries(commands)) {
      await step(name, async () => {
        await mustRun("psql", [server.url, "--quiet", "-c", `CREATE DATABASE ${name}`]);
        const url = new URL(name, server.url).href;
        const migrate = () => project.node("job.mjs", url, "migration", ...commandFor(url));
        assertStringIncludes(await migrate(), "the progress is kept");
        await mustRun("psql", [url, "--quiet", "-c", "TABLE orders"]);
        assertEquals((await migrate()).includes("the job runs"), false);
      });
    }
  },
);
