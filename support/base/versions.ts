/**
 * The versions of the libraries that tests and benchmarks use beside the package.
 *
 * An install takes a name from here. An `import` has to spell its version out, so that Deno can fetch it in advance, and
 * `tests/scripts/versions_check_test.ts` holds it to this table.
 *
 * @module
 */

import { inFullRun } from "./full_run.ts";

/**
 * The latest release of each library, which every change tests. After it come the older ones that a full run tests, down
 * to the oldest that is supported. `@scope/*` stands for the packages that are released together.
 */
export const VERSIONS: Readonly<Record<string, readonly string[]>> = {
  "@adonisjs/logger": ["7"],
  "@arethetypeswrong/cli": ["0.18"],
  "@aws-sdk/client-s3": ["3", "3.965.0", "3.700.0"],
  "@deno/kv": ["0.14"],
  "@fastify/compress": ["9"],
  "@fastify/cors": ["11"],
  "@godaddy/terminus": ["4"],
  "@hono/node-server": ["2", "1"],
  "@informalsystems/quint": ["0.35.1"],
  "@koa/bodyparser": ["6"],
  "@koa/cors": ["5"],
  "@mikro-orm/*": ["7", "6.6.17"],
  "@nestjs/*": ["12", "11"],
  "@opentelemetry/api": ["1.10"],
  "@opentelemetry/context-async-hooks": ["3"],
  "@opentelemetry/sdk-trace": ["3"],
  "@opentelemetry/sdk-trace-node": ["2"],
  "@prisma/*": ["7", "6.19"],
  "@prisma/orm-postgres": ["8"],
  "@rollup/plugin-node-resolve": ["16"],
  "@sentry/nestjs": ["11"],
  "@sentry/node": ["11", "10"],
  "@types/cookie-session": ["2"],
  "@types/express": ["5"],
  "@types/koa": ["3"],
  "@types/koa-mount": ["4"],
  "@types/node": ["26"],
  "@types/pg": ["8"],
  "@yarnpkg/cli-dist": ["4"],
  "bullmq": ["6"],
  "close-with-grace": ["2"],
  "compression": ["1"],
  "cookie-session": ["2"],
  "core-js": ["3"],
  "cors": ["2"],
  "dd-trace": ["6"],
  "drizzle-orm": ["0.45", "0.44"],
  "esbuild": ["0.28"],
  "express": ["5"],
  "fastify": ["5"],
  "hono": ["5"],
  "http-proxy-3": ["2"],
  "ioredis": ["6", "5"],
  "jest": ["30", "29"],
  "knex": ["3"],
  "koa": ["3"],
  "koa-compress": ["5"],
  "koa-mount": ["4"],
  "kubernetes-models": ["5", "4"],
  "kysely": ["0.29", "0.28"],
  "mongodb": ["8", "7", "6", "6.0.0"],
  "mongoose": ["9"],
  "ms": ["2"],
  "mysql2": ["3", "3.11.5", "3.6.5", "3.2.0"],
  "nestjs-pino": ["5"],
  "next": ["16"],
  "node-cron": ["4"],
  "node-gyp": ["13"],
  "pg": ["8", "8.11.3"],
  "pg-native": ["3"],
  "pg-query-stream": ["4"],
  "pino": ["10"],
  "pino-http": ["11"],
  "pm2": ["7"],
  "postgres": ["4", "3"],
  "publint": ["0.3"],
  "react": ["19"],
  "react-dom": ["19"],
  "redis": ["6", "5", "4"],
  "reflect-metadata": ["0.2"],
  "rollup": ["5"],
  "rxjs": ["7"],
  "semver": ["7"],
  "sequelize": ["6"],
  "signal-exit": ["4", "3"],
  "typeorm": ["1", "0.3"],
  "typescript": ["7", "5"],
  "vite": ["8"],
  "vitest": ["5"],
  "webpack": ["5"],
  "when-exit": ["2"],
  "winston": ["3"],
  "ws": ["8"],
};

/** Returns the table's row for a package, if it has one. */
export function rowOf(name: string): readonly string[] | undefined {
  return VERSIONS[name] ?? VERSIONS[name.replace(/\/.*/u, "/*")];
}

function specifiersOf(name: string): string[] {
  const row = rowOf(name);
  if (row === undefined) throw new RangeError(`Add "${name}" to support/base/versions.ts`);
  return row.map((version) => `${name}@${version}`);
}

/** Returns `NAME@VERSION` of the latest release. */
export function latest(name: string): string {
  return specifiersOf(name)[0]!;
}

/** Returns `NAME@VERSION` of the oldest supported release. */
export function oldest(name: string): string {
  return specifiersOf(name).at(-1)!;
}

/** Returns `NAME@VERSION` for each version that this run tests, the latest first. */
export function tested(...names: readonly string[]): string[] {
  return names.flatMap((name) => [latest(name), ...inFullRun(...specifiersOf(name).slice(1))]);
}

/**
 * Imports each version that this run tests, by `NAME@VERSION`. It downloads, so a quick test cannot use it.
 *
 * The specifiers are computed, and the latest comes first. Deno would otherwise take an older version that it has already
 * seen for every range that allows it, and no test would meet the latest.
 */
export async function importTested<Module>(name: string): Promise<Record<string, Module>> {
  const modules: Record<string, Module> = {};
  for (const specifier of tested(name)) modules[specifier] = await import(`npm:${specifier}`);
  return modules;
}
