/** The installed package reaches MySQL from Node, and Drizzle leaves its table alone. */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { startMysql, startTlsMariadb } from "../support/harness/mysql_servers.ts";
import { missingServer } from "../support/harness/servers.ts";
import { docBlock } from "../doc_pages.ts";
import { Project } from "./project.ts";

/** Swaps without closing anything, so it ends only if idle connections let it. */
const SWAP = `
import { mysql } from "@polis/democracy/witness";
const [url, schema] = process.argv.slice(2);
console.log(await mysql(url, { schema, proofs: false }).swap("job", undefined, "ran", new AbortController().signal));`;

const TABLES = `
import { int, mysqlTable } from "drizzle-orm/mysql-core";
export const orders = mysqlTable("orders", { id: int("id").primaryKey() });`;

const why = await missingServer("mariadb", "mysql");
const ignore = why !== undefined;
const title = `mysql() works in Node, and beside Drizzle${ignore ? ` (skipped: ${why})` : ""}`;

Deno.test(title, { ignore, sanitizeOps: false, sanitizeResources: false }, async ({ step }) => {
  await using project = new Project();
  await project.install(["mysql2@3", "drizzle-kit@0.31", "drizzle-orm@0.44"]);
  project.write("swap.mjs", SWAP);
  project.write("tables.ts", TABLES);
  await step("TLS checks an address, and its idle connection lets the process end", async () => {
    await using server = await startTlsMariadb(project.folder);
    assertStringIncludes(await project.node("swap.mjs", `${server.url}?sslaccept=strict&sslcert=server.crt`), "true");
  });
  await using server = await startMysql();
  const pool = (await import("npm:mysql2@^3/promise")).createPool({ uri: server.url, rowsAsArray: true });
  await using _pool = { [Symbol.asyncDispose]: () => pool.end() };
  const sql = async (text: string) => (await pool.query(text))[0] as unknown[][];
  const filtered = await docBlock("js", 'export default {\n  dialect: "mysql"');
  const unfiltered = filtered.replace(/ *tablesFilter.*/u, "");
  const cases = [
    { name: "filtered", config: filtered, schema: [] },
    { name: "apart", config: unfiltered, schema: ["democracy"] },
  ];
  for (const { name, config, schema } of cases) {
    await step(`drizzle-kit push: ${name}`, async () => {
      await sql(`CREATE DATABASE ${name}`);
      const url = new URL(name, server.url).href;
      project.write("drizzle.config.ts", config.replace("process.env.DATABASE_URL", JSON.stringify(url)));
      assertStringIncludes(await project.node("swap.mjs", url, ...schema), "true");
      // Prisma migrates only into a database without tables.
      assertEquals((await sql(`SHOW TABLES IN ${name}`)).length, 1 - schema.length);
      await project.node("node_modules/drizzle-kit/bin.cjs", "push", "--force");
      await sql(`SELECT id FROM ${name}.orders`);
      assertStringIncludes(await project.node("swap.mjs", url, ...schema), "false");
    });
  }
  await step("drizzle-kit push drops the table without either", async () => {
    const url = new URL("filtered", server.url).href;
    project.write("drizzle.config.ts", unfiltered.replace("process.env.DATABASE_URL", JSON.stringify(url)));
    await project.node("node_modules/drizzle-kit/bin.cjs", "push", "--force");
    assertEquals(await sql("SHOW TABLES IN filtered"), [["orders"]]);
  });
});
