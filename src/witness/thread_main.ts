/**
 * The entry point of the witness's thread, a worker that reads and writes the record while the application's thread is
 * blocked. It serves `local()` and the stores that were given as a URL.
 *
 * @module
 */

import { serveWitness } from "../relay/thread/serve.ts";
import { loadDriver } from "./connection/drivers.ts";
import type { Connector } from "./connection/link.ts";
import { shareOfThread } from "./connection/shares.ts";
import { StoreConnection } from "./connection/store_connection.ts";
import type { StoreUrl } from "./connection/store_url.ts";
import type { TableOptions } from "./connection/table_options.ts";
import { folderWitness } from "./local/folder_witness.ts";

/** Where the record is. All values are validated. */
export type ThreadStore = { readonly directory: string | undefined } | ({ readonly url: StoreUrl } & TableOptions);

serveWitness<ThreadStore>(async ({ store, taken }) => {
  if (!("url" in store)) return folderWitness(store.directory);
  const connect = await loadDriver(store.url.kind);
  // Identifies the server that the connection has reached. One variable is enough, since this thread has one
  // connection.
  let destination: string | undefined;
  const load = (): Connector => connect(store.url, store, (found) => destination = found);
  const connection = new StoreConnection(store.url, load, shareOfThread(taken));
  return Object.assign(connection, {
    findDestination: (key: string, signal: AbortSignal) => connection.peek(key, signal).then(() => destination),
  });
});
