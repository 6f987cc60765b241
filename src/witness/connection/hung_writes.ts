/**
 * Keeps writes from piling up on a server of SQL. Neither a time limit nor a close ends a commit that waits for a replica,
 * and cancelling it would show a write that a failover can lose.
 *
 * @module
 */

import { randomUUID } from "node:crypto";
import { ignore } from "./link.ts";

/** Returns a comment by which one store object finds its statements among the server's sessions. */
export function statementTag(): string {
  return `/* democracy ${randomUUID().slice(0, 13)} */`;
}

/** Returns the check that precedes each write of a connection. It passes on a server that hides its sessions. */
export function hungWriteCheck(findHung: () => Promise<unknown>): () => Promise<void> {
  let isClear = false;
  return async () => {
    isClear ||= !await findHung().catch(ignore);
    if (!isClear) throw new Error("an earlier write still hangs on the server; is a synchronous standby away?");
  };
}
