/**
 * Fills and reads each kind of store without the package, so that a package that looks elsewhere finds nothing.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { Redis } from "npm:ioredis@^5";
import pg from "npm:pg@^8";
import { missingServer, type Server, startPostgres, startRedis } from "../support/harness/servers.ts";
import { FakeApiServer, type Json } from "../kubernetes/fake/api_server.ts";
import { temporaryFolder } from "../repository_copy.ts";

/** The packages that `programs/recorded.mjs` needs. */
export const CLIENTS: readonly string[] = ["pg@8", "ioredis@5"];
export const KINDS = ["postgres", "redis", "kubernetes", "local"] as const;
export type Kind = typeof KINDS[number];

const TABLE = "democracy_witness";
const BOOT_ID = "/proc/sys/kernel/random/boot_id";

/** All that a store holds. */
export interface Contents {
  /** The schema of the table in Postgres, unless it is `public`. */
  readonly schema?: string;
  /** The definition of the table in Postgres. */
  readonly columns?: string;
  /** Rows, keys or files by name. A socket is `null`. */
  readonly texts?: Readonly<Record<string, string | null>>;
  /** Leases by path. */
  readonly leases?: Readonly<Record<string, Json>>;
}

/** A store that nothing else uses. */
export interface Store extends AsyncDisposable {
  /** Tells `programs/recorded.mjs` where it is. */
  readonly address: Json;
  read(): Promise<Contents>;
}

/** Returns why there is no store of this kind, if so. */
export async function whyNo(kind: Kind): Promise<string | undefined> {
  return kind === "postgres" || kind === "redis" ? await missingServer(kind) : undefined;
}

/** Opens stores. The servers start when they are first needed. */
export class Stores implements AsyncDisposable {
  #postgres: Promise<Server> | undefined;
  #redis: Promise<Server> | undefined;
  #opened = 0;

  /** Returns a new store with these contents. */
  async open(kind: Kind, contents: Contents = {}): Promise<Store> {
    const number = ++this.#opened;
    switch (kind) {
      case "postgres":
        return await openPostgres(await (this.#postgres ??= startPostgres()), number, contents);
      case "redis":
        return await openRedis(
          await (this.#redis ??= startRedis({ settings: { databases: "999" } })),
          number,
          contents,
        );
      case "kubernetes":
        return await openLeases(contents);
      case "local":
        return openDirectory(contents);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of [this.#postgres, this.#redis]) await (await server?.catch(() => {}))?.[Symbol.asyncDispose]();
  }
}

/** Runs statements on a connection of their own, and returns the rows of a single one. */
export async function query(url: string, text: string, values: unknown[] = []): Promise<string[][]> {
  const client = new pg.Client(url);
  await client.connect();
  try {
    return (await client.query({ text, values, rowMode: "array" })).rows;
  } finally {
    await client.end();
  }
}

async function openPostgres(server: Server, number: number, contents: Contents): Promise<Store> {
  const { schema = "public", columns, texts = {} } = contents;
  await query(server.url, `CREATE DATABASE store_${number}`);
  const url = new URL(`store_${number}`, server.url).href;
  if (columns !== undefined) {
    const table = `${schema}.${TABLE}`;
    await query(url, `CREATE SCHEMA IF NOT EXISTS ${schema}; CREATE TABLE ${table} (${columns})`);
    await query(url, `INSERT INTO ${table} (key, value) SELECT * FROM json_each_text($1)`, [JSON.stringify(texts)]);
  }
  return {
    address: { kind: "postgres", url },
    read: () => readPostgres(url),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

async function readPostgres(url: string): Promise<Contents> {
  const schemas = (await query(url, "SELECT schemaname FROM pg_tables WHERE tablename = $1", [TABLE])).flat();
  if (schemas.length !== 1) throw new Error(`the database should have one table, but has it in [${schemas}]`);
  const table = `${schemas[0]}.${TABLE}`;
  const definition = `
    SELECT concat_ws(' ', attname, format_type(atttypid, atttypmod), CASE WHEN attnotnull THEN 'NOT NULL' END)
      FROM pg_attribute WHERE attrelid = '${table}'::regclass AND attnum > 0
    UNION ALL SELECT pg_get_constraintdef(oid)
      FROM pg_constraint WHERE conrelid = '${table}'::regclass AND contype <> 'n'`;
  return {
    schema: schemas[0] === "public" ? undefined : schemas[0],
    columns: (await query(url, definition)).join(", "),
    texts: Object.fromEntries(await query(url, `SELECT key, value FROM ${table} ORDER BY key`)),
  };
}

async function openRedis(server: Server, number: number, { texts = {} }: Contents): Promise<Store> {
  const url = `${server.url}/${number}`;
  const client = new Redis(url);
  for (const [key, text] of Object.entries(texts)) await client.set(key, text!);
  return {
    address: { kind: "redis", url },
    async read() {
      const keys = (await client.keys("*")).sort();
      return { texts: Object.fromEntries(await Promise.all(keys.map(async (key) => [key, await client.get(key)]))) };
    },
    [Symbol.asyncDispose]: async () => void await client.quit(),
  };
}

async function openLeases({ leases = {} }: Contents): Promise<Store> {
  const api = await FakeApiServer.start();
  for (const [path, lease] of Object.entries(leases)) api.put(path, lease);
  return {
    address: { kind: "kubernetes", ...api.options },
    read() {
      const paths = [...Object.keys(leases), ...api.requests("write").map(({ path }) => path)].sort();
      return Promise.resolve({ leases: Object.fromEntries(paths.map((path) => [path, api.get(path)!])) });
    },
    [Symbol.asyncDispose]: () => api[Symbol.asyncDispose](),
  };
}

/** The end of an entry's name, which tells the machine. A fixture has `.bBOOT.hHOST` in its place. */
function machineSuffix(): string {
  const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 16);
  return `.b${existsSync(BOOT_ID) ? digestOf(readFileSync(BOOT_ID, "utf8").trim()) : ""}.h${digestOf(hostname())}`;
}

function openDirectory({ texts = {} }: Contents): Store {
  const folder = temporaryFolder();
  const { cwd: directory } = folder;
  for (const [name, text] of Object.entries(texts)) {
    const path = `${directory}/${name.replace(".bBOOT.hHOST", machineSuffix())}`;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    if (text !== null) writeFileSync(path, text, { mode: 0o600 });
    else {
      // Closing removes only the first name, so this leaves a socket that refuses, like that of a killed process.
      using _listener = Deno.listen({ transport: "unix", path: `${directory}/socket` });
      renameSync(`${directory}/socket`, path);
    }
  }
  return {
    address: { kind: "local", directory },
    read() {
      const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).sort().flatMap((name) => {
        const status = statSync(`${directory}/${name}`);
        if (status.isDirectory()) return [];
        const text = status.isFile() ? readFileSync(`${directory}/${name}`, "utf8") : null;
        return [[name.replace(machineSuffix(), ".bBOOT.hHOST"), text]];
      });
      return Promise.resolve({ texts: Object.fromEntries(files) });
    },
    [Symbol.asyncDispose]: () => Promise.resolve(folder[Symbol.dispose]()),
  };
}

/** Returns the records whose first field is `format`. */
export function recordsIn({ texts = {}, leases = {} }: Contents, format: string): Json[] {
  const annotations = Object.values(leases).flatMap(({ metadata }) =>
    Object.values(Object(metadata).annotations ?? {})
  );
  return [...Object.values(texts), ...annotations].map(String)
    .filter((text) => text.startsWith(`{"${format}":`)).map((text) => JSON.parse(text));
}
