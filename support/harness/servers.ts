/**
 * Throw-away servers, and the recipes for Postgres, PgBouncer and Redis. These ask for no password, and are removed with their data.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { freeAddresses } from "./addresses.ts";
import { cacheHome, lockFolder } from "../base/cache.ts";
import { readLines } from "./lines.ts";
import { capture, mustRun } from "../base/process.ts";
import { sendSignal } from "../base/signals.ts";

/** Postgres and PgBouncer refuse to run as root. */
const NOBODY = 65_534;
/** How long a server may take to accept connections, in ms. */
const STARTING = 60_000;

/** The program that each kind of server needs, and where to get it. */
export const SERVER_TOOLS = {
  postgres: { program: "initdb", source: "Debian's package postgresql" },
  pgbouncer: { program: "pgbouncer", source: "Debian's package pgbouncer" },
  redis: { program: "redis-server", source: "Debian's package redis-server" },
  mariadb: { program: "mariadbd", source: "Debian's package mariadb-server" },
  rsync: { program: "rsync", source: "Debian's package rsync" },
  mysql: { program: "mysqld", source: "conda-forge's package mysql-server" },
  mongodb: { program: "mongod", source: "conda-forge's package mongodb" },
  minio: { program: "minio", source: "conda-forge's package minio-server" },
} as const;

/** Returns why one of these servers cannot be started, or undefined if all can. */
export async function missingServer(...kinds: readonly (keyof typeof SERVER_TOOLS)[]): Promise<string | undefined> {
  for (const kind of kinds) {
    const { program, source } = SERVER_TOOLS[kind];
    const { ok, stdout } = await capture(program, ["--version"]);
    // MariaDB installs itself under MySQL's name too.
    if (!ok || kind === "mysql" && stdout.includes("MariaDB")) return `${program} is not installed; it is in ${source}`;
  }
  return undefined;
}

/** Where and how a server runs. */
export interface ServerOptions {
  /** The IPv4 address to listen on. The default is 127.0.0.1. */
  readonly host?: string;
  /** The default is a free one. */
  readonly port?: number;
  /** A command prefix that enters a network namespace. */
  readonly enter?: readonly string[];
  /** Settings by the server's own names. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** Where a server listens, and keeps its data. */
export interface Site {
  readonly host: string;
  readonly port: number;
  readonly folder: string;
}

/** How to run a server. */
export interface Recipe {
  readonly url: string;
  readonly command: readonly string[];
  /** Matches the log line after which it accepts connections. */
  readonly ready: RegExp;
  /** Ends the server and its children at once, without saving anything. */
  readonly crash: Deno.Signal;
}

/** A server. Disposing of it stops it and removes its data. */
export class Server implements AsyncDisposable {
  readonly host: string;
  readonly port: number;
  /** Holds its data. */
  readonly folder: string;
  readonly url: string;
  readonly #recipe: Recipe;
  #running: { readonly child: Deno.ChildProcess; readonly ended: Promise<unknown> } | undefined;

  constructor({ host, port, folder }: Site, recipe: Recipe) {
    this.host = host;
    this.port = port;
    this.folder = folder;
    this.url = recipe.url;
    this.#recipe = recipe;
  }

  /** Undefined while it is stopped. */
  get pid(): number | undefined {
    return this.#running?.child.pid;
  }

  /** Starts it again after `stop`, with the same port and data. Resolves once it accepts connections. */
  async start(): Promise<void> {
    const [program = "", ...args] = this.#recipe.command;
    const env = { LC_ALL: "C" };
    const options = { args, env, cwd: this.folder, stdin: "null", stdout: "piped", stderr: "piped" } as const;
    const child = new Deno.Command(program, options).spawn();
    const { promise, resolve } = Promise.withResolvers<boolean>();
    let log = "";
    const read = async (stream: AsyncIterable<Uint8Array>): Promise<void> => {
      for await (const line of readLines(stream)) {
        log = `${log}${line}\n`.slice(-2000);
        if (this.#recipe.ready.test(line)) resolve(true);
      }
    };
    const ended = Promise.all([child.status, read(child.stdout), read(child.stderr)]).then(() => resolve(false));
    this.#running = { child, ended };
    const limit = setTimeout(() => resolve(false), STARTING);
    const isReady = await promise;
    clearTimeout(limit);
    if (isReady) return;
    await this.stop();
    throw new Error(`"${this.#recipe.command.join(" ")}" did not start:\n${log}`);
  }

  /** Ends it as a crash would. */
  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    if (running !== undefined) sendSignal(running.child, this.#recipe.crash);
    await running?.ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await Deno.remove(this.folder, { recursive: true });
  }
}

/** Returns the command as one that does not run as root. */
export function unprivileged(...command: readonly string[]): string[] {
  const drop = ["setpriv", `--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups"];
  return [...Deno.uid() === 0 ? drop : [], ...command];
}

/** Returns a port of this process's lane that is free for TCP too. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = Number((await freeAddresses(1))[0]?.split(":")[1]);
    try {
      Deno.listen({ hostname: "127.0.0.1", port }).close();
      return port;
    } catch (error) {
      if (!(error instanceof Deno.errors.AddrInUse)) throw error;
    }
  }
}

/** Starts the server that `prepare` sets up in a new folder. */
export async function launch(
  options: ServerOptions,
  prepare: (site: Site) => Recipe | Promise<Recipe>,
): Promise<Server> {
  const { host = "127.0.0.1", port = await freePort(), enter = [] } = options;
  const site = { host, port, folder: await Deno.makeTempDir({ prefix: "democracy_server_" }) };
  try {
    if (Deno.uid() === 0) await Deno.chown(site.folder, NOBODY, NOBODY);
    const recipe = await prepare(site);
    const server = new Server(site, { ...recipe, command: [...enter, ...recipe.command] });
    await server.start();
    return server;
  } catch (error) {
    await Deno.remove(site.folder, { recursive: true });
    throw error;
  }
}

/**
 * Fills a new server's `folder` by running `command`. That takes seconds of processor time, so the result is cached.
 * Later servers get a copy, as long as the command and the version of the program `server` stay the same.
 */
export async function createData(
  folder: string,
  server: string,
  command: (folder: string) => readonly string[],
): Promise<void> {
  const key = JSON.stringify([Deno.uid(), (await capture(server, ["--version"])).stdout, command("")]);
  const cache = `${cacheHome()}/democracy-servers/${createHash("sha256").update(key).digest("hex").slice(0, 16)}`;
  using _lock = await lockFolder(cache);
  if (existsSync(`${cache}/data`)) return await mustRun("cp", ["-a", `${cache}/data/.`, folder]);
  const [program = "", ...args] = unprivileged(...command(folder));
  await mustRun(program, args, { cwd: folder });
  // The copy gets its name last, so that an interrupted one is never used.
  rmSync(`${cache}/partial`, { recursive: true, force: true });
  await mustRun("cp", ["-a", folder, `${cache}/partial`]);
  await Deno.rename(`${cache}/partial`, `${cache}/data`);
}

/** How Postgres runs. */
export interface PostgresOptions extends ServerOptions {
  /** The lines of `pg_hba.conf`. By default it asks for no password. */
  readonly rules?: readonly string[];
  /** Makes it a standby of this server, whose rules must allow replication. */
  readonly primary?: Server;
}

/** Starts Postgres, with the superuser and database `postgres`. */
export function startPostgres(options: PostgresOptions = {}): Promise<Server> {
  const { primary, rules = ["host all all samenet trust"] } = options;
  return launch(options, async ({ host, port, folder }) => {
    if (primary === undefined) {
      const flags = ["-U", "postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"];
      await createData(folder, "postgres", (folder) => ["initdb", ...flags, "-D", folder]);
    } else {
      const flags = ["-d", primary.url, "--write-recovery-conf", "--checkpoint=fast", "--no-sync"];
      const [program = "", ...args] = unprivileged("pg_basebackup", ...flags, "-D", folder);
      await mustRun(program, args, { cwd: folder });
    }
    await Deno.writeTextFile(`${folder}/pg_hba.conf`, `${rules.join("\n")}\n`);
    const settings = { listen_addresses: host, port, unix_socket_directories: "", ...options.settings };
    const given = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    return {
      url: `postgres://postgres@${host}:${port}/postgres`,
      command: unprivileged("postgres", "-D", folder, ...given),
      ready: /ready to accept (read.only )?connections/u,
      crash: "SIGQUIT",
    };
  });
}

/** Restarts Postgres as a read-only standby that has no primary to follow. */
export async function demotePostgres(server: Server): Promise<void> {
  await server.stop();
  await Deno.writeTextFile(`${server.folder}/standby.signal`, "");
  await server.start();
}

/** Starts PgBouncer in transaction mode, in front of all databases of `postgres`. With `auth_type`, roles stay apart. */
export function startPgBouncer(postgres: Server, options: ServerOptions = {}): Promise<Server> {
  return launch(options, async ({ host, port, folder }) => {
    const listening = { listen_addr: host, listen_port: port, unix_socket_dir: "" };
    const settings = { ...listening, auth_type: "any", pool_mode: "transaction", ...options.settings };
    const user = settings.auth_type === "any" ? " user=postgres" : "";
    const lines = [
      ...["[databases]", `* = host=${postgres.host} port=${postgres.port}${user}`, "[pgbouncer]"],
      ...Object.entries(settings).map(([name, value]) => `${name} = ${value}`),
    ];
    await Deno.writeTextFile(`${folder}/pgbouncer.ini`, `${lines.join("\n")}\n`);
    return {
      url: `postgres://postgres@${host}:${port}/postgres`,
      command: unprivileged("pgbouncer", `${folder}/pgbouncer.ini`),
      ready: /process up/u,
      crash: "SIGKILL",
    };
  });
}

/** The settings with which Redis keeps every write through a crash. */
export const DURABLE_REDIS: Readonly<Record<string, string>> = { appendonly: "yes", appendfsync: "always" };

/** Starts Redis. It saves nothing unless the settings say so. */
export function startRedis(options: ServerOptions = {}): Promise<Server> {
  return launch(options, ({ host, port, folder }) => {
    const settings = { bind: host, port, dir: folder, save: "", "protected-mode": "no", ...options.settings };
    const given = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, ...String(value).split(" ")]);
    // CONFIG REWRITE needs a file.
    Deno.writeTextFileSync(`${folder}/redis.conf`, "");
    return {
      url: `redis://${host}:${port}`,
      command: ["redis-server", `${folder}/redis.conf`, ...given],
      ready: /Ready to accept connections/u,
      crash: "SIGKILL",
    };
  });
}

/** Starts a Redis Sentinel that knows `primary` by the name "primary". */
export function startSentinel(primary: Server): Promise<Server> {
  return launch({}, async ({ host, port, folder }) => {
    const lines = [`bind ${host}`, `port ${port}`, `sentinel monitor primary ${primary.host} ${primary.port} 1`];
    await Deno.writeTextFile(`${folder}/sentinel.conf`, `${lines.join("\n")}\n`);
    return {
      url: `redis://${host}:${port}`,
      command: ["redis-server", `${folder}/sentinel.conf`, "--sentinel"],
      ready: /\+monitor master/u,
      crash: "SIGKILL",
    };
  });
}
