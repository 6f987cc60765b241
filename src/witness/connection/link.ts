/**
 * One client that the library has opened. No client retries or queues: `StoreConnection` opens a new one.
 *
 * @module
 */

import type { Witness } from "../../host/witness.ts";
import type { TableOptions } from "./table_options.ts";
import type { StoreUrl } from "./store_url.ts";

/** One client, and the witness on it. Its idle sockets do not keep the process alive. */
export interface Link {
  readonly witness: Witness;
  /** Settles once the client takes calls, or has failed to connect. */
  readonly ready?: Promise<unknown>;
  /** Whether the client has lost its connection for good. A pool never has. */
  isLost?(): boolean;
  /** Whether the witness has yet to create its table, which its first read does. */
  lacksTable?(signal: AbortSignal): Promise<boolean>;
  close(): unknown;
}

/** Opens a client. The options are validated. */
export type Connect = (url: StoreUrl, options: TableOptions) => Link;

/** A client that reports its failures as events. */
export interface Emitter {
  on(event: "error", listener: (error: unknown) => void): unknown;
}

/** How long a client may take to connect, in ms. */
export const CONNECTING_TIME = 5000;

/** A client without an error listener ends the process when its server restarts. The next call reports the failure. */
export function ignore(): void {}
