/**
 * Loads the package through which the command reaches a store. These are optional peer dependencies.
 *
 * @module
 */

import process from "node:process";
import { UsageError } from "../usage_error.ts";
import { type Connect, throughIoredis, throughNodeRedis, throughPg, throughPostgres } from "./links.ts";
import type { StoreUrl } from "./store_url.ts";

/** Loads a package by its name. */
export type Load = (name: string) => Promise<unknown>;

/** The packages for each store, the preferred one first, and the version of that one which Deno fetches. */
const DRIVERS = {
  postgres: { fetched: "npm:pg@8", packages: [["pg", throughPg], ["postgres", throughPostgres]] },
  redis: { fetched: "npm:ioredis@6", packages: [["ioredis", throughIoredis], ["redis", throughNodeRedis]] },
} as const;

/** The name is a variable, so that neither Deno nor a bundler looks for the package in advance. */
const importPackage: Load = (name) => import(/* webpackIgnore: true */ /* @vite-ignore */ name);

/** Returns the way to connect with the first installed driver. Throws a UsageError if there is none. */
export async function loadDriver(kind: StoreUrl["kind"], load: Load = importPackage): Promise<Connect> {
  const { fetched, packages } = DRIVERS[kind];
  for (const [name, through] of packages) {
    try {
      return through(exportsOf(await load(name)));
    } catch (cause) {
      if (isAbsent(cause, name)) continue;
      throw new Error(`Cannot load the npm package "${name}": ${Object(cause).message}`, { cause });
    }
  }
  const [[first, through], [second]] = packages;
  const lack = `Cannot use a ${kind}:// witness without the npm package "${first}" or "${second}".`;
  if (!("deno" in process.versions)) {
    throw new UsageError(
      `${lack} Install one beside @polis/democracy, with --global if that is global:\n  npm install ${first}\n` +
        `Outside a project, run\n  npx -p @polis/democracy -p ${first} democracy ...`,
    );
  }
  // A command that runs straight from a registry has no project to install anything in.
  const module = await load(fetched).catch((cause) => {
    throw new UsageError(`${lack} In your project, run\n  deno add npm:${first}`, { cause });
  });
  return through(exportsOf(module));
}

/** The runtimes' codes and words differ, but all quote the name. A broken package lacks something else. */
function isAbsent(error: unknown, name: string): boolean {
  return new RegExp(`['"]${name}['"]`, "u").test(String(Object(error).message));
}

/** A CommonJS package's exports are the default export. */
function exportsOf<Exports>(module: unknown): Exports {
  return Object(module).default ?? module;
}
