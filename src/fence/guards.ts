/**
 * A guard installs a gate (see `gate.ts`) in a library's transaction, so that no statement can follow a rollback and
 * commit by itself. A guard changes only an object that belongs to this one transaction, and only while the transaction
 * lasts. Each guard returns false if it has not found such an object.
 *
 * @module
 */

import { type Foreign, objectBehind, ownerOf } from "./foreign.ts";
import { behindGate, createGate, textOf } from "./gate.ts";

/** The connections and methods that the guards have made, so that a second `fence` adds no second gate. */
const GATED = new WeakSet<object>();

/**
 * Guards a transaction of Drizzle. The gate goes into a copy of its session, because without a pool the transaction
 * shares its session with the application's `db`.
 */
export function guardDrizzle(handle: Foreign, isMysql: boolean): boolean {
  const client = handle.session?.client;
  // The transactions of `postgres` and `Bun.sql`, and those of PGlite, refuse statements after their end.
  if (client?.on === undefined) return client?.unsafe !== undefined || client?.closed === false;
  if (GATED.has(client)) return true;
  if (handle.rollback === undefined) return false;
  const tx = ownerOf(handle, "session");
  if (tx?.rollback === undefined) {
    // A proxy hides the transaction, so only its session can be changed. If the client comes from a pool, that session
    // sends only this transaction's statements until the end. Afterwards the session may serve a `db`, so the gate is
    // removed then, and the guard counts as incomplete.
    const session = client.release && ownerOf(handle.session, "client");
    if (session) gateUntilEnd(session, "client", true);
    return false;
  }
  const gatedClient = gated(behindGate(client, createGate({ isSerial: isMysql })));
  tx.session = Object.create(tx.session, { client: { value: gatedClient } });
  return true;
}

/**
 * Guards a query runner of TypeORM until its transaction ends, because the application may go on using a runner that it
 * has created. TypeORM releases its own runners at the end, and they then refuse statements by themselves.
 */
export function guardTypeOrm(handle: Foreign): boolean {
  const runner = ownerOf(handle, "databaseConnection");
  if (runner?.databaseConnection?.query === undefined) return false;
  if (!GATED.has(runner.databaseConnection)) {
    gateUntilEnd(runner, "databaseConnection", runner.isTransactionActive === true);
  }
  return true;
}

/**
 * Guards the client that Knex makes for each transaction. Only MySQL needs this: Knex refuses statements after its own
 * rollback, but does not notice one by the database.
 */
export function guardKnex(handle: Foreign): boolean {
  const client = ownerOf(handle.client, "transacting");
  if (!client?.transacting || client._query === undefined) return false;
  if (GATED.has(client._query)) return true;
  const gate = createGate();
  const send = client._query.bind(client);
  client._query = gated((connection: unknown, query: Foreign): unknown => {
    const sql = textOf(query);
    // Knex cancels a statement that times out with a KILL on another connection, which must not queue behind that
    // statement.
    return sql.startsWith("KILL ") ? send(connection, query) : gate(sql, () => send(connection, query));
  });
  return true;
}

/**
 * Guards the executor that Kysely makes for each transaction. Only MySQL needs this: Kysely refuses statements after
 * its own rollback, but does not notice one by the database.
 */
export function guardKysely(handle: Foreign): boolean {
  const executor = handle.isTransaction ? objectBehind(handle.getExecutor?.()) : undefined;
  if (executor?.executeQuery === undefined) return false;
  if (GATED.has(executor.executeQuery)) return true;
  const gate = createGate();
  const send = executor.executeQuery.bind(executor);
  executor.executeQuery = gated((...args: Foreign[]): unknown => gate(textOf(args[0]), () => send(...args)));
  return true;
}

/**
 * Guards a transaction of Sequelize. Only MySQL needs this: Sequelize refuses statements after its own rollback, but
 * does not notice one by the database.
 */
export function guardSequelize(handle: Foreign): boolean {
  if (GATED.has(handle.connection)) return true;
  const tx = ownerOf(handle, "connection");
  if (tx?.forceCleanup === undefined) return false;
  const { connection } = tx;
  tx.connection = gated(behindGate(connection, createGate()));
  // The real connection is put back before it is released, because the pool would not recognize the gated view.
  for (const name of ["cleanup", "forceCleanup"]) {
    const release = tx[name];
    tx[name] = (): unknown => release.call(Object.assign(tx, { connection }));
  }
  return true;
}

/**
 * Puts `owner[key]`, a connection, behind a gate until the commit or the rollback, for an owner that can outlive the
 * transaction. The gate sends one statement at a time on Postgres too. Otherwise a statement's answer could arrive
 * together with the rollback's, and the code that awaits it would send its next statement after the gate is gone.
 */
function gateUntilEnd(owner: Foreign, key: string, startsOpen: boolean): void {
  const connection = owner[key];
  const onEnd = (): void => {
    if (owner[key] === view) owner[key] = connection;
  };
  const view = gated(behindGate(connection, createGate({ startsOpen, onEnd })));
  owner[key] = view;
}

function gated<Made extends object>(made: Made): Made {
  GATED.add(made);
  return made;
}
