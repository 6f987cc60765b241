/**
 * Puts the witness's table behind a way to run statements.
 *
 * @module
 */

import type { Witness } from "../../host/witness.ts";
import type { Query } from "./client.ts";
import { lacksTable, tableWitness } from "./table.ts";
import type { TableOptions } from "../connection/table_options.ts";

/** The uses of one table. */
export interface PostgresStore {
  readonly witness: Witness;
  /** Whether the witness has yet to create its table. */
  lacksTable(signal: AbortSignal): Promise<boolean>;
}

/** Serves both a client that was passed in and one that was opened from a URL. The options are validated. */
export function postgresStore(query: Query, options: TableOptions): PostgresStore {
  return {
    witness: tableWitness(query, options),
    lacksTable: (signal) => lacksTable(query, options, signal),
  };
}
