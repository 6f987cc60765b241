/**
 * Puts a gate into the transaction of each library that needs one. A guard changes only an object that belongs to this
 * one transaction, and for no longer than it does. Each returns false if it has not found such an object.
 *
 * @module
 */

import { type Foreign, objectBehind, ownerOf } from "./foreign.ts";
import { behindGate, createGate, textOf } from "./gate.ts";

/** The connections and methods that the guards have made, so that a second `fence` adds no second gate. */
const GATED = new WeakSet<object>();

/** The transaction gets a copy of its session, because on a single client that is also the session of `db`. */
export function guardDrizzle(handle: Foreign, isMysql: boolean): boolean {
  const client = handle.session?.client;
  // The transactions of `postgres` and `Bun.sql`, and those of PGlite, refuse statements after their end.
  if (client?.on === undefined) return client?.unsafe !== undefined || client?.closed === false;
  if (GATED.has(client)) return true;
  if (handle.rollback === undefined) return false;
  const tx = ownerOf(handle, "session");
  if (tx?.rollback === undefined) {
    // A proxy hides the transaction, so only the session can be reached. With a client from a pool, that sends nothing
    // but this transaction's statements until the end. After that it may be a `db`'s, so later ones must pass.
    const session = client.release && ownerOf(handle.session, "client");
    if (session) gateUntilEnd(session, "client", true);
    return false;
  }
  const gatedClient = gated(behindGate(client, createGate({ isSerial: isMysql })));
  tx.session = Object.create(tx.session, { client: { value: gatedClient } });
  return true;
}

/** The application may go on using a runner of its own. TypeORM releases the others, which then refuse statements. */
export function guardTypeOrm(handle: Foreign): boolean {
  const runner = ownerOf(handle, "databaseConnection");
  if (runner?.databaseConnection?.query === undefined) return false;
  if (!GATED.has(runner.databaseConnection)) {
    gateUntilEnd(runner, "databaseConnection", runner.isTransactionActive === true);
  }
  return true;
}

/** For MySQL. Knex makes a client for each transaction, which refuses statements after a rollback of its own. */
export function guardKnex(handle: Foreign): boolean {
  const client = ownerOf(handle.client, "transacting");
  if (!client?.transacting || client._query === undefined) return false;
  if (GATED.has(client._query)) return true;
  const [gate, send] = [createGate(), client._query.bind(client)];
  client._query = gated((connection: unknown, query: Foreign): unknown => {
    const sql = textOf(query);
    // A timeout cancels the running statement from another connection.
    return sql.startsWith("KILL ") ? send(connection, query) : gate(sql, () => send(connection, query));
  });
  return true;
}

/** For MySQL. Kysely makes an executor for each transaction, which refuses statements after a rollback of its own. */
export function guardKysely(handle: Foreign): boolean {
  const executor = handle.isTransaction ? objectBehind(handle.getExecutor?.()) : undefined;
  if (executor?.executeQuery === undefined) return false;
  if (GATED.has(executor.executeQuery)) return true;
  const [gate, send] = [createGate(), executor.executeQuery.bind(executor)];
  executor.executeQuery = gated((...args: Foreign[]): unknown => gate(textOf(args[0]), () => send(...args)));
  return true;
}

/** For MySQL. Sequelize refuses statements after a rollback of its own. */
export function guardSequelize(handle: Foreign): boolean {
  if (GATED.has(handle.connection)) return true;
  const tx = ownerOf(handle, "connection");
  if (tx?.forceCleanup === undefined) return false;
  const { connection } = tx;
  tx.connection = gated(behindGate(connection, createGate()));
  // The pool knows a connection by its identity.
  for (const name of ["cleanup", "forceCleanup"]) {
    const release = tx[name];
    tx[name] = (): unknown => release.call(Object.assign(tx, { connection }));
  }
  return true;
}

/**
 * For an owner that can outlive the transaction. It gets its connection back at the commit or the rollback. The gate is
 * serial on Postgres too, or a branch whose answer arrives together with the rollback's would find it gone.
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
