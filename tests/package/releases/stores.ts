/// <reference lib="deno.unstable" />
/**
 * Fills and reads each kind of store without the package, so that a package that looks elsewhere finds nothing.
 *
 * @module
 */

import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statfsSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { startMongodb } from "../../../support/harness/mongodb_servers.ts";
import { startMariadb } from "../../../support/harness/mysql_servers.ts";
import { S3_LOGIN, startMinio } from "../../../support/harness/s3_servers.ts";
import { missingServer, type Server, startPostgres, startRedis } from "../../../support/harness/servers.ts";
import { FakeApiServer, type Json } from "../../kubernetes/fake/api_server.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import type { Kind } from "../../../scripts/release/releases.ts";

const SERVED = {
  postgres: { tool: "postgres", start: () => startPostgres({ settings: { fsync: "off" } }), open: openPostgres },
  redis: { tool: "redis", start: () => startRedis({ settings: { databases: "999" } }), open: openRedis },
  mysql: { tool: "mariadb", start: startMariadb, open: openMysql },
  mongodb: { tool: "mongodb", start: startMongodb, open: openMongodb },
  s3: { tool: "minio", start: startMinio, open: openS3 },
} as const;

const TABLE = "democracy_witness";
const BOOT_ID = "/proc/sys/kernel/random/boot_id";

/** All that a store holds. */
export interface Contents {
  /** The schema of the table in Postgres, unless it is `public`. */
  readonly schema?: string;
  /** The definition of the table in Postgres or MySQL. */
  readonly columns?: string;
  /** Rows, documents, keys, objects or files by name. A socket is `null`. */
  readonly texts?: Readonly<Record<string, string | null>>;
  /** The metadata of each object in S3. */
  readonly metadata?: Readonly<Record<string, Record<string, string>>>;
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
  if (kind === "denoKv") return "openKv" in Deno ? undefined : "Deno runs without --unstable-kv";
  return kind === "kubernetes" || kind === "local" ? undefined : await missingServer(SERVED[kind].tool);
}

/** Opens stores. The servers start when they are first needed. */
export class Stores implements AsyncDisposable {
  readonly #servers = new Map<Kind, Promise<Server>>();
  #opened = 0;

  /** Returns a new store with these contents. */
  async open(kind: Kind, contents: Contents = {}): Promise<Store> {
    if (kind === "kubernetes") return await openLeases(contents);
    if (kind === "local") return openDirectory(contents);
    if (kind === "denoKv") return await openKv(contents);
    if (!this.#servers.has(kind)) this.#servers.set(kind, SERVED[kind].start());
    return await SERVED[kind].open(await this.#servers.get(kind)!, ++this.#opened, contents);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers.values()) await (await server?.catch(() => {}))?.[Symbol.asyncDispose]();
  }
}

/** Runs statements on a connection of their own, and returns the rows of a single one. */
export async function query(url: string, text: string, values: unknown[] = []): Promise<string[][]> {
  const { default: pg } = await import("npm:pg@8");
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

/** Returns the definition of a table in Postgres. */
export async function columnsOf(url: string, table: string): Promise<string> {
  const definition = `
    SELECT concat_ws(' ', attname, format_type(atttypid, atttypmod), CASE WHEN attnotnull THEN 'NOT NULL' END)
      FROM pg_attribute WHERE attrelid = '${table}'::regclass AND attnum > 0
    UNION ALL SELECT pg_get_constraintdef(oid)
      FROM pg_constraint WHERE conrelid = '${table}'::regclass AND contype <> 'n'`;
  return (await query(url, definition)).join(", ");
}

async function readPostgres(url: string): Promise<Contents> {
  const schemas = (await query(url, "SELECT schemaname FROM pg_tables WHERE tablename = $1", [TABLE])).flat();
  if (schemas.length !== 1) throw new Error(`the database should have one table, but has it in [${schemas}]`);
  const table = `${schemas[0]}.${TABLE}`;
  return {
    schema: schemas[0] === "public" ? undefined : schemas[0],
    columns: await columnsOf(url, table),
    texts: Object.fromEntries(await query(url, `SELECT key, value FROM ${table} ORDER BY key`)),
  };
}

async function openRedis(server: Server, number: number, { texts = {} }: Contents): Promise<Store> {
  const url = `${server.url}/${number}`;
  const { Redis } = await import("npm:ioredis@6");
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

async function openMysql(server: Server, number: number, { columns, texts = {} }: Contents): Promise<Store> {
  const client = await (await import("npm:mysql2@3/promise")).createConnection({ uri: server.url, rowsAsArray: true });
  const rowsOf = async (text: string) => (await client.query(text))[0] as unknown as unknown[][];
  const table = `store_${number}.${TABLE}`;
  await client.query(`CREATE DATABASE store_${number}`);
  if (columns !== undefined) {
    await client.query(`CREATE TABLE ${table} ${columns}`);
    await client.query(`INSERT INTO ${table} VALUES ?`, [Object.entries(texts)]);
  }
  return {
    address: { kind: "mysql", url: new URL(`store_${number}`, server.url).href },
    read: async () => ({
      columns: String(await rowsOf(`SHOW CREATE TABLE ${table}`)).replace(/^[^(]*/u, ""),
      texts: Object.fromEntries((await rowsOf(`SELECT * FROM ${table}`)).map((row) => row.map(String))),
    }),
    [Symbol.asyncDispose]: () => client.end(),
  };
}

async function openMongodb(server: Server, number: number, { texts = {} }: Contents): Promise<Store> {
  const { MongoClient } = await import("npm:mongodb@8");
  const url = new URL(`store_${number}`, server.url).href;
  const client = new MongoClient(url);
  const collection = client.db().collection<{ _id: string; text: string | null }>(TABLE);
  for (const [_id, text] of Object.entries(texts)) await collection.insertOne({ _id, text });
  return {
    address: { kind: "mongodb", url },
    read: async () => ({
      texts: Object.fromEntries(await collection.find().map(({ _id, text }) => [_id, text]).toArray()),
    }),
    [Symbol.asyncDispose]: () => client.close(),
  };
}

async function openS3({ host, port }: Server, number: number, { texts = {}, metadata }: Contents): Promise<Store> {
  const { S3 } = await import("npm:@aws-sdk/client-s3@3");
  const config = {
    endpoint: `http://${host}:${port}`,
    region: "us-east-1",
    credentials: { ...S3_LOGIN },
    forcePathStyle: true,
  };
  const [client, Bucket] = [new S3(config), `store-${number}`];
  await client.createBucket({ Bucket });
  for (const [Key, text] of Object.entries(texts)) {
    await client.putObject({ Bucket, Key, Body: text!, Metadata: metadata?.[Key] });
  }
  return {
    address: { kind: "s3", config, bucket: Bucket },
    async read() {
      const found = { texts: Object(), metadata: Object() };
      for (const { Key = "" } of (await client.listObjectsV2({ Bucket })).Contents ?? []) {
        const { Body, Metadata } = await client.getObject({ Bucket, Key });
        found.texts[Key] = await Body!.transformToString();
        found.metadata[Key] = Metadata;
      }
      return found;
    },
    [Symbol.asyncDispose]: () => Promise.resolve(client.destroy()),
  };
}

/** A name is a key as JSON, and a text is stored as bytes. */
async function openKv({ texts = {} }: Contents): Promise<Store> {
  const folder = temporaryFolder();
  const path = `${folder.cwd}/kv.sqlite3`;
  using kv = await Deno.openKv(path);
  for (const [key, text] of Object.entries(texts)) await kv.set(JSON.parse(key), new TextEncoder().encode(text!));
  return {
    address: { kind: "denoKv", url: `denokv:${path}` },
    async read() {
      using kv = await Deno.openKv(path);
      const entries = await Array.fromAsync(kv.list<Uint8Array>({ prefix: [] }));
      return {
        texts: Object.fromEntries(
          entries.map(({ key, value }) => [JSON.stringify(key), new TextDecoder().decode(value)]),
        ),
      };
    },
    [Symbol.asyncDispose]: () => Promise.resolve(folder[Symbol.dispose]()),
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

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** The kernel, device and file of a socket. A fixture has `ORIGIN` in their place. `local()` compares only the file. */
function originOf(socket: string): string {
  const { dev, ino, birthtimeMs, ctimeMs } = statSync(existsSync(socket) ? socket : dirname(socket), { bigint: true });
  const type = statfsSync(dirname(socket)).type >>> 0;
  return `${digestOf("")}.${dev}.${digestOf(`${type} ${ino} ${birthtimeMs || ctimeMs / 1000n}`)}`;
}

/** The end of an entry's name, which tells the machine. A fixture has `.bBOOT.hHOST` in its place. */
function machineSuffix(): string {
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
  for (const name of Object.keys(texts).filter((each) => each.endsWith(".ORIGIN"))) {
    const origin = originOf(`${directory}/${name.replace("origin.ORIGIN", "sock")}`);
    renameSync(`${directory}/${name}`, `${directory}/${name.replace("ORIGIN", origin)}`);
  }
  return {
    address: { kind: "local", directory },
    read() {
      const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).sort().flatMap((name) => {
        const status = statSync(`${directory}/${name}`);
        if (status.isDirectory()) return [];
        const text = status.isFile() ? readFileSync(`${directory}/${name}`, "utf8") : null;
        return [[name.replace(machineSuffix(), ".bBOOT.hHOST").replace(/(?<=\.origin\.).*/u, "ORIGIN"), text]];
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
