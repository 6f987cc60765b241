/** A project that has every library which the fence knows. */

import { build, stop } from "esbuild";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { type latest, oldest } from "../../../support/base/versions.ts";
import type { Project } from "../../package/recipes/project.ts";
import { ROOT } from "../../../support/base/process.ts";
import { MYSQL_TABLE } from "../support.ts";

const COMMON = [
  "pg",
  "pg-query-stream",
  "postgres",
  // The fence refuses it.
  `postgres3@npm:${oldest("postgres")}`,
  // For a range, Deno would take the older version that Prisma depends on.
  "mysql2@latest",
  "knex",
  "@prisma/orm-postgres",
];
const PRISMA = ["prisma", "@prisma/client", "@prisma/adapter-pg", "@prisma/adapter-mariadb"];

/** With these variables, Prisma neither downloads its engines nor reports anything. */
const GENERATE = `
import { execFileSync } from "node:child_process";
const offline = { CHECKPOINT_DISABLE: "1", PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, PRISMA_QUERY_ENGINE_LIBRARY: process.execPath };
execFileSync(process.execPath, ["node_modules/prisma/build/index.js", "generate", "--no-hints"], { env: { ...process.env, ...offline } });`;

const read = (path: string): string => Deno.readTextFileSync(new URL(path, import.meta.url));

/** Installs the latest or the oldest Prisma, the other `packages`, and `rules.mjs`. */
export async function installLibraries(
  project: Project,
  choose: typeof latest,
  packages: readonly string[],
): Promise<void> {
  // The package `prisma` is ahead of the client that it generates.
  const prisma = choose("@prisma/client").split("@").at(-1)!;
  await project.install([...COMMON, ...PRISMA.map((name) => `${name}@${prisma}`), ...packages]);
  for (const name of ["clients.mjs", "proxies.mjs", "rules.mjs"]) project.write(name, read(name));
  project.write(
    "manual.mjs",
    `export const MYSQL_TABLE = ${JSON.stringify(MYSQL_TABLE)};
    export const listen = (pool) => ${await docBlock("js", "pool.on(")}`,
  );
  // The package does not export how it classifies a driver.
  const [entryPoints, outfile] = [[`${ROOT}/src/fence/adapters.ts`], `${project.folder}/adapters.mjs`];
  await build({ entryPoints, outfile, bundle: true, format: "esm", platform: "node" }).finally(stop);
  project.write("generate.mjs", GENERATE);
  for (const provider of ["postgresql", "mysql"]) {
    project.write(
      "schema.prisma",
      `datasource db {
        provider = "${provider}"
        ${prisma.startsWith("6") ? 'url = env("DATABASE_URL")' : ""}
      }
      generator client {
        provider = "prisma-client-js"
        engineType = "client"
        output = "${provider}"
      }`,
    );
    await project.node("generate.mjs");
  }
}
