/**
 * Runs one statement through `pg` or postgres.js.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { clientError, hasMethods, replyText } from "../clients.ts";
import type { Owner } from "../connection/link.ts";
import { retraced } from "../../base/tracing.ts";

/** What {@linkcode PostgresClient} needs of a `Pool` or `Client` of the package `pg`. */
export interface PgClient {
  /**
   * Runs a statement.
   *
   * @param config The statement and its parameters.
   * @returns The result.
   */
  query(config: { text: string; values: string[] }): Promise<unknown>;
  /** Connects, or takes a connection from the pool. */
  connect(): Promise<unknown>;
}

/** What {@linkcode PostgresClient} needs of an instance of the package `postgres`. */
export interface PostgresJsClient {
  /**
   * Runs a statement without preparing it.
   *
   * @param text The statement.
   * @param values Its parameters.
   * @returns The pending query.
   */
  unsafe(text: string, values: string[]): { raw(): PromiseLike<unknown> };
  /** Never called. The `sql` of a transaction lacks it. */
  end(): Promise<void>;
}

/** A `Pool` or `Client` of the package `pg`, or an instance of the package `postgres`. */
export type PostgresClient = PgClient | PostgresJsClient;

/** The columns of one row. All are texts. */
export type Row = readonly (string | undefined)[];

/** Runs statements as a transaction of their own, and returns the first row of the last, if any. */
export type Query = (text: string, values: string[], signal: AbortSignal) => Promise<Row | undefined>;

/** Connects, and returns the way to run statements. */
export type OpenQuery = (owner: Owner) => Query | Promise<Query>;

interface Connection {
  query(config: object): Promise<{ readonly rows: unknown } | { readonly rows: unknown }[]>;
  getTransactionStatus?(): string | null;
  readonly connection?: { on(event: "readyForQuery", listener: (message: { status: string }) => void): unknown };
}

/** A connection that a pool of `pg` has lent. */
export interface PooledConnection extends Connection {
  on(event: "error", listener: () => void): unknown;
  removeListener(event: "error", listener: () => void): unknown;
  release(isBroken: boolean): void;
}

/** Bypasses the application's type parsers. */
const UNPARSED = { getTypeParser: () => (value: unknown): unknown => value };

const transactionStatus = new WeakMap<Connection, string>();

/** Returns the way to run statements through the application's client, or throws a TypeError. */
export function sharedQueries(client: PostgresClient): OpenQuery {
  const flaw = flawOf(client);
  if (flaw !== undefined) {
    throw new TypeError(`postgres() cannot use ${flaw}. Pass the database's URL instead, and install the package "pg"`);
  }
  if (hasMethods(client, "unsafe")) {
    if (hasMethods(client, "begin", "end")) return () => throughPostgresJs(client as PostgresJsClient);
    if (hasMethods(client, "savepoint") || hasMethods(client, "release")) {
      throw new TypeError(
        "postgres() takes a URL or the instance itself, not the sql of a transaction or a reserved connection",
      );
    }
  }
  if (hasMethods(client, "query", "connect")) {
    if ("totalCount" in client) return ({ closed }) => throughPool(client as PgClient, closed);
    if (hasMethods(client, "escapeLiteral")) {
      return () => (text, values) => outsideTransaction(client as Connection, text, values);
    }
  }
  throw clientError("postgres", 'a Pool or Client of the package "pg", or an instance of "postgres"', client);
}

/** Names a client that looks like the package `postgres`, and says how it differs. */
function flawOf(client: PostgresClient): string | undefined {
  if (hasMethods(client, "unsafe", "beginDistributed")) {
    return `Bun.sql, whose errors and rows differ from those of the package "postgres"`;
  }
  if (hasMethods(client, "unsafe", "query", "transaction") && !hasMethods(client, "begin")) {
    return "neon(), which sends queries over HTTP and, unlike Neon's Pool, has no connection";
  }
  return undefined;
}

/** Whether the row of a statement on records says that the server is a replica. */
function isFromReplica(row: Row | undefined): boolean {
  return row?.[0] === "true";
}

function firstRow(rows: unknown): Row | undefined {
  const [row] = rows as readonly unknown[];
  if (row === undefined) return undefined;
  if (!Array.isArray(row)) throw new TypeError("the client has transformed a row; give the witness one that does not");
  return row.map((value) => value === null ? undefined : replyText(value));
}

/** `unsafe` only means that the statement is no template. It is not prepared, and `raw` bypasses the transforms. */
export function throughPostgresJs(sql: PostgresJsClient): Query {
  return async (text, values) => {
    const result = await sql.unsafe(text, values).raw() as unknown[];
    // Several statements give a list of results.
    return firstRow("command" in Object(result.at(-1)) ? result.at(-1) : result);
  };
}

/** Unlike `pool.query`, this sends nothing after an abort, and frees the place of a connection that hangs. */
function throughPool(pool: PgClient, closed: AbortSignal): Query {
  return async (text, values, signal) => {
    const connection = await pool.connect() as PooledConnection;
    let isReleased = false;
    // The pool starts the application's next query from within this call.
    const release = retraced((isBroken: boolean): void => {
      if (!isReleased) connection.release(isBroken);
      isReleased = true;
    });
    if (signal.aborted || closed.aborted) {
      release(false);
      throw signal.reason ?? closed.reason;
    }
    const discard = (): void => release(true);
    // Without a listener, a lost connection would end the process.
    connection.on("error", discard);
    const stopWatching = onAbort(closed, discard);
    try {
      const row = await outsideTransaction(connection, text, values);
      if (isFromReplica(row)) return row;
      connection.removeListener("error", discard);
      release(false);
      return row;
    } finally {
      stopWatching();
      // As `pool.query` does after an error. A connection to a replica thus gives way to a new one.
      discard();
    }
  };
}

/** Checks afterwards too, because the application's BEGIN may have been ahead in the client's queue. */
export async function outsideTransaction(
  connection: Connection,
  text: string,
  values: string[],
): Promise<Row | undefined> {
  refuseTransaction(connection);
  const results = await connection.query({ text, values, rowMode: "array", types: UNPARSED });
  refuseTransaction(connection);
  return firstRow([results].flat().at(-1)!.rows);
}

function refuseTransaction(connection: Connection): void {
  const status = connection.getTransactionStatus?.() ?? watchedStatus(connection);
  if (status !== "T" && status !== "E") return;
  throw new Error("the Postgres connection is inside a transaction, whose rollback would undo a write; pass a Pool");
}

/** Older versions of `pg` do not keep the status that the server sends after each statement. */
function watchedStatus(connection: Connection): string | undefined {
  if (!transactionStatus.has(connection)) {
    transactionStatus.set(connection, "I");
    connection.connection?.on("readyForQuery", ({ status }) => transactionStatus.set(connection, status));
  }
  return transactionStatus.get(connection);
}
