/** Runs the real migration tools with the commands and settings of the manual's tables. */

import { assert, assertMatch, assertStringIncludes } from "@std/assert";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { startMysql } from "../../../support/harness/mysql_servers.ts";
import { installPackages } from "../../../support/harness/packages.ts";
import { ROOT } from "../../../support/base/process.ts";
import { missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { rowOf } from "../../../support/base/versions.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { Project } from "./project.ts";

const DIALECTS = { postgres: "postgresql", mysql: "mysql" };

/** MikroORM's packages must have the very same version, and its command can lag behind the others in a registry. */
async function mikroOrmPackages(major) {
  await using project = new Project();
  const range = rowOf("@mikro-orm/cli").find((each) => each.startsWith(major));
  await installPackages(project.folder, [`@mikro-orm/cli@${range}`]);
  const { version } = JSON.parse(await Deno.readTextFile(`${project.folder}/node_modules/@mikro-orm/cli/package.json`));
  return ["core", "cli", "postgresql", "mysql"].map((name) => `@mikro-orm/${name}@${version}`);
}

/** Each tool's `files` declare the table `orders`. */
const TOOLS = {
  "drizzle-kit": {
    packages: (version) =>
      version === "1"
        ? ["drizzle-kit@1.0.0-rc.6", "drizzle-orm@1.0.0-rc.6"]
        : [`drizzle-kit@${version}`, "drizzle-orm"],
    args: (words) => ["node_modules/.bin/drizzle-kit", ...words, "--force"],
    files: (store, setting, core = store === "mysql" ? "mysql" : "pg") => ({
      "tables.ts": `
        import { ${core}Table, text } from "drizzle-orm/${core}-core";
        export const orders = ${core}Table("orders", { note: text("note") });`,
      "drizzle.config.ts": `export default {
        dialect: "${
        DIALECTS[store]
      }", schema: "./tables.ts", dbCredentials: { url: process.env.DATABASE_URL }, ${setting}
      };`,
    }),
  },
  MikroORM: {
    packages: mikroOrmPackages,
    args: (words) => ["node_modules/.bin/mikro-orm", ...words, "--run"],
    files: (store, setting) => ({
      "mikro-orm.config.js": `
        import { defineConfig, EntitySchema } from "@mikro-orm/${DIALECTS[store]}";
        const entities = [new EntitySchema({ name: "Orders", properties: { id: { type: "number", primary: true } } })];
        export default defineConfig({ clientUrl: process.env.DATABASE_URL, entities, ${setting} });`,
    }),
  },
  Prisma: {
    packages: (version) => [`prisma@${version}`, "@prisma/adapter-pg"],
    args: (words) => ["node_modules/prisma/build/index.js", ...words],
    files: (store, setting) => ({
      "schema.prisma": `datasource db {
          provider = "${DIALECTS[store]}"
          url = env("DATABASE_URL")
        }
        model orders {
          id Int @id
        }`,
      "migrations/1_orders/migration.sql": "CREATE TABLE orders (id integer PRIMARY KEY);",
      "prisma.config.mjs": `
        import { PrismaPg } from "@prisma/adapter-pg";
        const adapter = async () => new PrismaPg({ connectionString: process.env.DATABASE_URL });
        export default { schema: "schema.prisma", engine: "js", experimental: { adapter: true }, adapter, ${setting} };`,
    }),
  },
  TypeORM: {
    packages: (version) => [`typeorm@${version}`],
    args: (words) => ["node_modules/typeorm/cli.js", ...words, "--dataSource=source.mjs"],
    files: (store, setting) => ({
      "source.mjs": `
        import { DataSource, EntitySchema } from "typeorm";
        const entities = [new EntitySchema({ name: "orders", columns: { id: { type: "int", primary: true } } })];
        export default new DataSource({ type: "${store}", url: process.env.DATABASE_URL, entities, ${setting} });`,
    }),
  },
};

/** Returns the rows of a page's table, one for each version. */
async function rowsOf(store) {
  const page = await Deno.readTextFile(`${ROOT}/docs/setups/${store}.md`);
  const table = /^\| Tool .*\n.*\n((?:\|.*\n)+)/mu.exec(page);
  assert(table, `${store}.md should have a table of tools`);
  const spans = (cell) => [...cell.matchAll(/`(.*?)`/gu)].map(([, code]) => code);
  return table[1].trim().split("\n").flatMap((line) => {
    const [, tool, commands, setting] = line.split("|");
    const [name, ...versions] = tool.trim().split(/,? /u);
    assert(name in TOOLS && versions.length > 0, `no test knows the tool ${tool}`);
    return versions.map((version) => ({
      store,
      name,
      version,
      commands: spans(commands),
      setting: spans(setting).join(),
    }));
  });
}

/** The rows of both pages, by a title such as "Prisma 6.19". */
export const ROWS = Map.groupBy(
  [...await rowsOf("postgres"), ...await rowsOf("mysql")],
  ({ name, version }) => `${name} ${version}`,
);

const why = await missingServer("postgres", "mysql");
const fenceTable = await docBlock("sql", "CREATE TABLE democracy_fence");
const ALL_LEFT = "Left: witness, fence, orders.";
let databases = 0;

function migrate(project, { store, name, commands, setting, ...rest }) {
  const { files, args } = TOOLS[name];
  for (const [path, text] of Object.entries(files(store, setting))) project.write(path, text);
  const plan = { store, fenceTable, database: `shop_${++databases}`, ...rest };
  return project.node(
    "migrate.mjs",
    JSON.stringify({ commands: commands.map((text) => args(text.split(" "))), ...plan }),
  );
}

async function checkRow(project, row) {
  const output = await migrate(project, row);
  assert(output.includes(ALL_LEFT), output);
  assert(!output.includes("A command has failed"), output);
  if (row.setting === "") return;
  // Without the setting, the tool drops our tables, or stops at a question about them.
  const control = await migrate(project, { ...row, setting: "" });
  assertMatch(control, /Left: (orders|witness, fence)\./u);
  if (row.store !== "mysql") return;
  const setting = row.setting.replace(/democracy_(\*|witness)/u, "democracy_fence");
  assertStringIncludes(await migrate(project, { ...row, setting, schema: `apart_${databases}` }), ALL_LEFT);
  if (row.name !== "drizzle-kit") return;
  // The row tells a user whose filter lists the tables to add nothing.
  assertStringIncludes(await migrate(project, { ...row, setting: 'tablesFilter: ["orders"]' }), ALL_LEFT);
}

/** Declares the test of some tools. */
export function testTools(titles) {
  const ignore = why !== undefined;
  Deno.test(
    `migration tools leave the tables alone${ignore ? ` (skipped: ${why})` : ""}`,
    { ignore },
    async ({ step }) => {
      await using postgres = await startPostgres({ settings: { fsync: "off" } });
      await using mysql = IS_FULL_RUN ? await startMysql() : undefined;
      for (const title of titles) {
        const rows = ROWS.get(title);
        await using project = new Project();
        await project.install(["pg", "mysql2", ...await TOOLS[rows[0].name].packages(rows[0].version)]);
        project.write("migrate.mjs", await Deno.readTextFile(`${ROOT}/tests/package/recipes/migrate.mjs`));
        for (const row of rows.filter(({ store }) => IS_FULL_RUN || store === "postgres")) {
          const server = { postgres, mysql }[row.store].url;
          await step(`${title} on ${row.store}`, () => checkRow(project, { ...row, server }));
        }
      }
    },
  );
}
