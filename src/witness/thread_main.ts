/**
 * The entry point of the thread for `local()` and for a store's URL.
 *
 * @module
 */

import { serveWitness } from "../host/witness_thread/serve.ts";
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
  // The thread has one connection at a time.
  let destination: string | undefined;
  const load = (): Connector => connect(store.url, store, (found) => destination = found);
  const connection = new StoreConnection(store.url, load, shareOfThread(taken));
  return Object.assign(connection, {
    findDestination: (key: string, signal: AbortSignal) => connection.peek(key, signal).then(() => destination),
  });
});
