/**
 * Keeps retries of writes from filling the log of a server that blocks them, as after `setUserWriteBlockMode`. MongoDB
 * logs each write that it refuses. Reads do not reveal the block, so a write has to be tried now and then.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";

/** The code of the server's error `UserWritesBlocked`. */
const WRITES_BLOCKED = 371;
/** How long no write is sent after such a refusal, in ms. */
const BLOCKED_PAUSE = 2000;

/** The latest refusal on all connections to one store, because a connection is replaced soon after a failure. */
export class BlockedWrites {
  #refusal: { readonly error: unknown; readonly until: number } | undefined;

  /** Runs a write, unless the server has just refused one. It then throws that refusal again. */
  async run<Result>(write: () => Promise<Result>): Promise<Result> {
    if (this.#refusal !== undefined && SYSTEM_CLOCK.now() < this.#refusal.until) throw this.#refusal.error;
    try {
      return await write();
    } catch (error) {
      if (Object(error).code === WRITES_BLOCKED) this.#refusal = { error, until: SYSTEM_CLOCK.now() + BLOCKED_PAUSE };
      throw error;
    }
  }
}
