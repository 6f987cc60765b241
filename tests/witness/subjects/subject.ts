/**
 * What a store gives to the suite that all stores share.
 *
 * @module
 */

import type { Witness } from "../../../src/contracts/witness.ts";

/** A witness on a client of the application. Disposing of it closes the client. */
export interface OwnClient extends AsyncDisposable {
  readonly witness: Witness;
}

/** A running store with nothing in it. Disposing of it stops it and removes its data. */
export interface RunningStore extends AsyncDisposable {
  /** The value for `--witness`. */
  readonly url: string;
  /** The variables that a command needs besides. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Returns a witness on the URL, without proofs. */
  byUrl(): Promise<Witness>;
  /** Opens a client as an application would, and returns a witness on it, without proofs. */
  byClient(): Promise<OwnClient>;
  /** Crashes the server, and resolves once it runs again with the same address and data. Absent for a file. */
  restart?(): Promise<void>;
  /** Crashes the primary for good. Absent if there is only one server. */
  losePrimary?(): Promise<void>;
}

/** One kind of store. */
export interface Subject {
  readonly name: string;
  /** Resolves to why it cannot be started here, or to undefined. */
  missing(): Promise<string | undefined>;
  start(): Promise<RunningStore>;
}
