/**
 * Describes where a client of `pg` has really connected, so that two threads can tell whether they use the same store.
 *
 * @module
 */

import { hash } from "node:crypto";
import type { Socket } from "node:net";

/** The fields of a `pg` client that show where it connects. A mock may lack any of them. */
export interface ClientInternals {
  readonly host?: string;
  readonly ssl?: unknown;
  readonly connection?: { readonly stream?: Socket };
  readonly connect?: unknown;
  readonly query?: unknown;
  getStartupConf?(): { readonly user?: string; readonly database?: string; readonly options?: string };
}

/**
 * Returns a digest of the socket's peer and of the login that the client is about to send, or undefined if the client
 * hides one of them. Unlike the URL, these include the effect of variables, of `pg.defaults` and of a patched DNS.
 */
export function destinationOf(
  pool: { readonly connect: unknown },
  client: ClientInternals,
  socket: Socket,
): string | undefined {
  const login = client.getStartupConf?.();
  if (socket.remoteAddress === undefined || login === undefined) return undefined;
  // A proxy may choose the server by the host name in the TLS handshake.
  const server = [socket.remoteAddress, socket.remotePort, client.host, client.ssl];
  // Include the source of these methods, because an application's patch can change the session, as with SET ROLE.
  const code = [pool.connect, client.connect, client.query].map(String);
  try {
    const text = JSON.stringify([server, login.user, login.database, login.options, code]);
    return hash("sha256", text);
  } catch {
    // The application's TLS options may hold values that `JSON.stringify` throws on.
    return undefined;
  }
}
