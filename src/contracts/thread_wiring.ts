/**
 * How the application's thread connects workers to the witness's thread. `../relay/relay.ts` explains that thread.
 *
 * @module
 */

/** Stands in for the type `MessagePort`, which a project without the DOM's types lacks. */
export interface MessagePortLike {
  onmessage: ((event: never) => void) | null;
  postMessage(message: unknown): void;
}

/** How to start the thread. */
export interface ThreadRecipe<Store = unknown> {
  /** The URL of a module that calls `serveWitness`. */
  readonly entry: string;
  readonly flags: string[];
  readonly store: Store;
  /**
   * A shared cell that is 1 while the thread runs. The application's thread then uses one connection fewer to the
   * store.
   */
  readonly running: Int32Array;
  /**
   * A shared cell that counts the open connections of the application's thread. Both threads share one limit on
   * connections. If the application's thread has reached that limit, the witness's thread cannot connect until one of
   * those connections has closed.
   */
  readonly taken: Int32Array;
}

/**
 * The commands by which the application's thread connects a worker to the witness's thread.
 *
 * - `thread-keep`: the worker becomes the keeper.
 * - `thread-destination`: names the address and database that the application's thread has connected to.
 * - `thread-guest`: gives the keeper the port of a new guest. Without a port, that guest has ended.
 * - `thread-visit`: gives a guest its port to the keeper.
 *
 * `isSameStore` says that the witness's thread is sure to reach the same store as the application's.
 */
export type ThreadWiring =
  | { readonly type: "thread-keep"; readonly recipe: ThreadRecipe; readonly isSameStore: boolean }
  | { readonly type: "thread-destination"; readonly destination: string | undefined }
  | { readonly type: "thread-guest"; readonly guest: number; readonly port?: MessagePortLike }
  | { readonly type: "thread-visit"; readonly port: MessagePortLike; readonly isSameStore: boolean };
