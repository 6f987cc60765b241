/**
 * Keeps a wrong setting of the witness from locking the application out of its database. MySQL and MariaDB block a
 * client's address, for every user, after `max_connect_errors` handshakes in a row that did not finish. The default is
 * 100, which the pool's usual retries reach within minutes. Longer pauses give the operator hours to notice.
 *
 * @module
 */

import { doubled } from "../../base/backoff.ts";
import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { codeOf } from "../../base/error_code.ts";
import { reasonOf } from "../connection/reason.ts";
import type { OpenSession } from "./driver.ts";

/**
 * The codes of a handshake that has failed in TLS or for want of a login method. Those of OpenSSL arrive unchanged if
 * the client's key is unusable, or the server refuses its certificate. A refused password is not among them, because
 * its handshake finishes, and the server does not count it.
 */
const BROKEN_HANDSHAKE =
  /^(?:HANDSHAKE_\w*SSL|ERR_O?SSL_|PUBLIC_KEY_RETRIEVAL|AUTH_SWITCH_PLUGIN|MYSQL_CLEAR_PASSWORD)/u;
/** A connection that is cut during TLS, as in a failover, has such a code too. It must be retried promptly. */
const CUT_CONNECTION = /before secure TLS|ECONNRESET|EPIPE|ETIMEDOUT/u;
/**
 * MariaDB's error for an account that has exceeded `max_password_errors`. The server counts it as a broken handshake.
 * Only the number identifies it, because mysql2 gives it the code of another error of MySQL.
 */
const USER_IS_BLOCKED = 4150;
/** The pause after a broken handshake, in ms. From `notable` on, the members warn of it. */
const HANDSHAKE_PAUSE = { first: 1000, notable: 10_000, longest: 300_000 } as const;
const RARE_LOGINS =
  "After a failure of TLS, a missing login method or a blocked account, the witness waits up to five " +
  "minutes between logins, because 100 such errors in a row make MySQL block this address for all clients. Once you " +
  "have corrected the error, restart the process to try at once.";

/** Returns an `open` that pauses after a broken handshake. During the pause it throws that error without connecting. */
export function pausingAfterBrokenHandshakes(open: OpenSession, clock: Pick<Clock, "now"> = SYSTEM_CLOCK): OpenSession {
  let broken: { readonly count: number; readonly until: number; readonly error: unknown } | undefined;
  return async (owner) => {
    if (broken !== undefined && clock.now() < broken.until) throw broken.error;
    try {
      const session = await open(owner);
      broken = undefined;
      return session;
    } catch (error) {
      if (!isBrokenHandshake(error)) throw error;
      const count = broken?.count ?? 0;
      // It takes two failures to double the pause. So a fault that ends by itself, such as an empty password cache
      // after the server's restart, is prolonged by less than half.
      const pause = doubled(HANDSHAKE_PAUSE.first, count / 2, HANDSHAKE_PAUSE.longest);
      broken = { count: count + 1, until: clock.now() + pause, error };
      if (pause >= HANDSHAKE_PAUSE.notable) owner.warn(RARE_LOGINS);
      throw error;
    }
  };
}

function isBrokenHandshake(error: unknown): boolean {
  if (Object(error).errno === USER_IS_BLOCKED) return true;
  return BROKEN_HANDSHAKE.test(codeOf(error) ?? "") && !CUT_CONNECTION.test(reasonOf(error));
}
