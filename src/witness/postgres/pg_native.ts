/**
 * Recognizes the clients of `pg.native`, which use libpq.
 *
 * The witness refuses them, because it cannot reach their sockets. An idle connection would keep the process alive, and
 * a login that hangs cannot be cancelled, and blocks even `process.exit()`.
 *
 * @module
 */

import { hasMethods } from "../clients.ts";

/** Names `pg.native` and the reason for its refusal, for an error. */
export const NATIVE_FLAW = "pg.native, whose connections can keep the process from exiting";

/** Whether this is a `Client` of `pg.native`. Only the JavaScript client has `getStartupConf`. */
export function isNativeClient(client: unknown): boolean {
  return hasMethods(client, "_hasActiveQuery") && !hasMethods(client, "getStartupConf");
}

/** Whether a pool, or the exports of `pg`, create native clients. */
export function createsNativeClients(poolOrDriver: unknown): boolean {
  return isNativeClient(Object(poolOrDriver).Client?.prototype);
}
