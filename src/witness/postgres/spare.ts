/**
 * The separate connection that takes a witness's statements while the application's pool is busy.
 *
 * @module
 */

import { withoutPasswords } from "../../base/passwords.ts";
import type { Attachment } from "../../host/seams.ts";
import { type PostgresClient, type Query, queryThrough, type Row } from "./client.ts";
import { reasonOf } from "../connection/reason.ts";
import { ignore } from "../connection/link.ts";
import { Usage } from "../connection/usage.ts";

/** A pool of one connection, with the options of the application's. */
export interface SpareClient {
  readonly client: PostgresClient;
  close(): Promise<unknown>;
}

/** Opens a spare client. */
export type OpenSpare = () => SpareClient;

/** A statement that only shows that a connection answers. */
export const PROBE_STATEMENT = "SELECT 1";

/** How long an unused spare stays open, in ms. It is short, because the server's connections may be scarce. */
const SPARE_IDLE_TIME = 10_000;

/** Returns the warning for a witness that has to wait in the application's queue. */
export function starvationWarning(why: string): string {
  return `The witness shares its connections with the application, because ${why}. A long queue of queries can then ` +
    "end a lease or a job. Pass postgres() the database's URL, which gives it a connection of its own.";
}

/** Opens at the first statement, and closes when it is idle or its last member has closed. */
export class Spare {
  readonly #shared: Query;
  readonly #usage = new Usage(SPARE_IDLE_TIME, () => this.#close());
  readonly #told = new WeakSet<Attachment>();
  #current: SpareClient | undefined;

  /** `shared` runs statements in the application's pool. */
  constructor(shared: Query) {
    this.#shared = shared;
  }

  join(attachment: Attachment): void {
    this.#usage.join(attachment);
  }

  /** Runs a statement. If the server refuses another connection, the statement waits in the application's pool. */
  async query(open: OpenSpare, text: string, values: string[], signal: AbortSignal): Promise<Row | undefined> {
    let isSent = false;
    let spare: SpareClient | undefined;
    try {
      return await this.#usage.during(signal, async () => {
        spare = this.#current ??= open();
        const query = queryThrough(spare.client);
        // After a failure of the statement itself, nobody knows whether it may be repeated.
        await query(PROBE_STATEMENT, [], signal);
        signal.throwIfAborted();
        isSent = true;
        return await query(text, values, signal);
      });
    } catch (error) {
      if (!isSent && spare === this.#current) this.#close();
      if (isSent || signal.aborted) throw error;
      this.#tell(withoutPasswords(reasonOf(error)));
      return await this.#shared(text, values, signal);
    }
  }

  #tell(reason: string): void {
    for (const member of this.#usage.members) {
      if (this.#told.has(member)) continue;
      this.#told.add(member);
      member.warn(
        `The application's pool is busy, and the witness cannot open a separate connection: ${reason}. A long queue of ` +
          "queries can then end a lease or a job. Leave one of the server's connections free for each member.",
      );
    }
  }

  #close(): void {
    this.#current?.close().catch(ignore);
    this.#current = undefined;
  }
}
