/**
 * How workers reach a witness's thread. A blocked application cannot start that thread, so a worker does. The members of
 * one witness object share it: the worker of the eldest is its keeper, and the others are that worker's guests.
 *
 * @module
 */

import type { MessagePortLike } from "./port.ts";

/** How to start the thread. */
export interface ThreadRecipe<Store = unknown> {
  /** The URL of a module that calls `serveWitness`. */
  readonly entry: string;
  readonly flags: string[];
  readonly store: Store;
  /** A shared cell that is 1 while the thread runs. The application's thread then leaves it a connection. */
  readonly running: Int32Array;
  /** A shared cell that counts the connections of the application's thread, which may have taken all before. */
  readonly taken: Int32Array;
}

/** From the application's thread to a worker. A guest without a port has ended. */
export type ThreadWiring =
  | { readonly type: "thread-keep"; readonly recipe: ThreadRecipe; readonly isSameStore: boolean }
  | { readonly type: "thread-destination"; readonly destination: string | undefined }
  | { readonly type: "thread-guest"; readonly guest: number; readonly port?: MessagePortLike }
  | { readonly type: "thread-visit"; readonly port: MessagePortLike; readonly isSameStore: boolean };
