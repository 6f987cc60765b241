/**
 * Keeps statements from following a rollback, where each would commit by itself. The other branches of a `Promise.all`
 * send such statements when one has failed. A guard changes only the transaction's own objects, never a pooled client.
 *
 * @module
 */

import { EventEmitter } from "node:events";
import { StateError } from "../base/errors.ts";
import { hasCode } from "./errors.ts";

/** An object of another library. */
// deno-lint-ignore no-explicit-any -- Their types would need their packages.
export type Foreign = any;

/** Calls `send` in its turn, or rejects. */
type Gate = (sql: string, send: () => unknown) => Promise<unknown>;

/** The fence's own rollback in MySQL. The read-only start that follows it would commit any write in between. */
export const REFUSAL_SQL = "ROLLBACK WORK AND CHAIN";
/** MySQL rolls back by itself after a deadlock, and MariaDB also if a row has changed since the snapshot. */
const ROLLBACK_CODES = ["1213", "1020"];
const ROLLBACK = /^ROLLBACK;?$/iu;
const BEGIN = /^(?:BEGIN|START TRANSACTION)\b/iu;
const COMMIT = /^COMMIT;?$/iu;
/** Each fence sends this. It succeeds only in a transaction, which needs no BEGIN if `autocommit` is off. */
const RELEASE = /^RELEASE SAVEPOINT\b/iu;
const ANY_ROLLBACK = /^ROLLBACK\b/iu;
const SETTING = /^SET\b(?! STATEMENT)[^;]*;?\s*$/iu;

const guarded = new WeakSet<object>();

/** Its session is copied, because on a single client it is also that of `db`. */
export function guardDrizzle(tx: Foreign, isMysql: boolean): void {
  if (tx.rollback === undefined || tx.session.client?.on === undefined || !isFirstGuard(tx)) return;
  const client = behindGate(tx.session.client, createGate({ isSerial: isMysql }));
  tx.session = Object.create(tx.session, { client: { value: client } });
}

/** The application may use its own runner after a rollback. TypeORM releases the others, which then refuse. */
export function guardTypeOrm(runner: Foreign): void {
  if (runner?.databaseConnection === undefined || !isFirstGuard(runner)) return;
  runner.databaseConnection = behindGate(runner.databaseConnection, createGate({ isReusable: true }));
}

/** For MySQL. Knex refuses statements after a rollback of its own. */
export function guardKnex({ client }: Foreign): void {
  if (!client.transacting || !isFirstGuard(client)) return;
  const [gate, send] = [createGate(), client._query.bind(client)];
  client._query = (connection: unknown, query: Foreign): unknown => {
    const sql = textOf(query);
    // A timeout cancels the running statement from another connection.
    return sql.startsWith("KILL ") ? send(connection, query) : gate(sql, () => send(connection, query));
  };
}

/** For MySQL. Kysely refuses statements after a rollback of its own. */
export function guardKysely(tx: Foreign): void {
  if (!tx.isTransaction || !isFirstGuard(tx)) return;
  const executor = tx.getExecutor();
  const [gate, send] = [createGate(), executor.executeQuery.bind(executor)];
  executor.executeQuery = (...args: Foreign[]): unknown => gate(textOf(args[0]), () => send(...args));
}

/** For MySQL. Sequelize refuses statements after a rollback of its own. */
export function guardSequelize(tx: Foreign): void {
  if (tx.forceCleanup === undefined || !isFirstGuard(tx)) return;
  const { connection } = tx;
  tx.connection = behindGate(connection, createGate());
  // The pool knows a connection by its identity.
  for (const name of ["cleanup", "forceCleanup"]) {
    const release = tx[name];
    tx[name] = (): unknown => release.call(Object.assign(tx, { connection }));
  }
}

function isFirstGuard(handle: object): boolean {
  if (guarded.has(handle)) return false;
  guarded.add(handle);
  return true;
}

/** A serial gate sends one statement at a time, because the driver would still send those in its own queue after a deadlock. */
function createGate({ isReusable = false, isSerial = true } = {}): Gate {
  let last: Promise<unknown> = Promise.resolve();
  let isRolledBack = false;
  let isOpen = true;
  // Why the transaction was rolled back without the application.
  let failure: unknown;
  return (sql, send) => {
    const [isRollback, isBegin] = [ROLLBACK.test(sql), BEGIN.test(sql)];
    const mayWrite = !isBegin && !ANY_ROLLBACK.test(sql) && !SETTING.test(sql);
    // The connection may have its next user, whose transaction must not be begun, chained or partly undone.
    if (isRolledBack && !isRollback && !SETTING.test(sql)) {
      return Promise.reject(rolledBack());
    }
    if (isRollback) isRolledBack = true;
    const result = last.then(async () => {
      // The same error, so that the application retries whichever branch it hears from.
      if (failure !== undefined && mayWrite) throw failure;
      if (isRollback || isBegin) failure = undefined;
      if (sql === REFUSAL_SQL) failure = rolledBack();
      if (isRollback || isBegin || COMMIT.test(sql)) isOpen = isBegin;
      try {
        const answer = await send();
        if (RELEASE.test(sql)) isOpen = true;
        return answer;
      } catch (error) {
        if (isOpen && hasCode(error, ROLLBACK_CODES)) failure = error;
        throw error;
      } finally {
        if (isRollback && isReusable) isRolledBack = false;
      }
    });
    if (isSerial) last = result.catch(() => {});
    return result;
  };
}

function rolledBack(): StateError {
  return new StateError("Cannot run the statement: its fenced transaction has rolled back");
}

/** Returns a view of a driver's connection, whose statements pass the gate. */
function behindGate(connection: Foreign, gate: Gate): Foreign {
  function call(name: string, ...args: Foreign[]): unknown {
    const callback = typeof args.at(-1) === "function" ? args.pop() : undefined;
    if (callback === undefined) {
      // `pg` takes a stream, and the MySQL drivers with callbacks return one.
      const isStream = args[0]?.submit !== undefined || connection.config?.trace !== undefined && !connection.Promise;
      return isStream ? connection[name](...args) : gate(textOf(args[0]), () => connection[name](...args));
    }
    const send = (): Promise<unknown[]> =>
      new Promise((resolve, reject) => {
        connection[name](...args, (error: unknown, ...results: unknown[]) => error ? reject(error) : resolve(results));
      });
    gate(textOf(args[0]), send).then((results) => callback(null, ...results as unknown[]), callback);
    // Sequelize expects the emitter that `mysql2` returns.
    return new EventEmitter();
  }
  return new Proxy(connection, {
    get(_, name): unknown {
      const value = connection[name];
      if (typeof value !== "function") return value;
      if (name === "promise") return (): unknown => behindGate(connection.promise(), gate);
      return name === "query" || name === "execute" ? call.bind(undefined, name) : value.bind(connection);
    },
  });
}

function textOf(query: Foreign): string {
  return String(query?.sql ?? query?.text ?? query);
}
