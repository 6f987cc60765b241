/**
 * Keeps writes from piling up on an SQL server whose synchronous replica is away. A commit that waits for that replica
 * is ended neither by a time limit nor by closing its connection, so every retry would occupy one more session.
 * Cancelling the commit would be unsafe: the write would become visible, although a failover can still lose it.
 *
 * @module
 */

import { randomUUID } from "node:crypto";
import { ignore } from "./link.ts";

/** Returns a random SQL comment. A witness puts it in its statements, to find them in the server's list of sessions. */
export function statementTag(): string {
  return `/* democracy ${randomUUID().slice(0, 13)} */`;
}

/**
 * Returns a check to run before each write of a connection. It throws while `findHung` finds an earlier write that
 * hangs, and stops asking once it has found none. If `findHung` fails, as on a server that hides its sessions, the
 * check passes.
 */
export function hungWriteCheck(findHung: () => Promise<unknown>): () => Promise<void> {
  let isClear = false;
  return async () => {
    isClear ||= !await findHung().catch(ignore);
    if (!isClear) throw new Error("an earlier write still hangs on the server; is a synchronous standby away?");
  };
}
