/**
 * What a store gives to the suite of faults.
 *
 * @module
 */

import type { Witness } from "../../../src/contracts/witness.ts";
import type { Server, SERVER_TOOLS } from "../../../support/harness/servers.ts";
import type { TcpRelay } from "./tcp_relay.ts";

export const PASSWORD = "hush-hush";
export const NO_PROOFS = { proofs: false };

/** One client's place in one scene. */
export interface Seat {
  /** Names its login, its schema or database, and its cluster. */
  readonly name: string;
  readonly relay: TcpRelay;
  /** The relay's port. */
  readonly port: number;
  /** `USER:PASSWORD@HOST:PORT`, for a URL. */
  readonly authority: string;
}

/** A store object, and the application's client if it was made from one. */
export interface Opened {
  readonly witness: Witness;
  /** Uses the client as the application would. Resolves to the settings of its session. */
  use?(): Promise<unknown>;
  /** How many connections lie idle in the application's pool, if that pool can grow. */
  idle?(): number;
  end?(): unknown;
}

/** One way to give a store to the library. */
export interface Client {
  /** Whether it runs only at night, because other clients cover its driver and its store. */
  readonly isNightly?: boolean;
  /** Whether the library has to use the application's connections, because it cannot copy the client. */
  readonly isShared?: boolean;
  /** Whether the application's client is one connection, which never reconnects. */
  readonly isSingle?: boolean;
  /** Whether nobody can make it leave a silent connection, so that the member must warn. */
  readonly staysSilent?: boolean;
  /** Whether the driver offers no way to close a silent connection, which then counts apart. */
  readonly keepsSilent?: boolean;
  /** The scenes in which the library borrows the application's open connection, because the server refuses a copy. */
  readonly lendsIn?: readonly SceneName[];
  /** The scenes that do not exist for it. */
  readonly without?: readonly SceneName[];
  open(seat: Seat, servers: Servers): Opened | Promise<Opened>;
}

/** The faults that each store causes in its own way. `lockedRows` locks the keys that contain "locked". */
export type FaultName = "wrongPassword" | "failingCalls" | "lockedRows" | "lockedTable" | "replica" | "full";
export type SceneName = FaultName | "noPassword" | "silence" | "restart" | "burst";

/** Begins a fault for one seat alone, and returns what ends it. */
export type Fault = (seat: Seat) => (() => unknown) | Promise<() => unknown>;

/** A store's running servers. */
export interface Servers {
  /** Where the relays lead. */
  readonly port: number;
  readonly primary: Pick<Server, "start" | "stop" | "folder">;
  readonly sentinel?: Server;
  readonly faults: Partial<Record<FaultName, Fault>>;
  /** The server's own list of connections. A busy one runs a statement, or is in a transaction. */
  sessions?(): Promise<readonly { readonly name: string; readonly isBusy: boolean }[]>;
}

export interface Store {
  readonly name: string;
  readonly needs: readonly (keyof typeof SERVER_TOOLS)[];
  readonly clients: Readonly<Record<string, Client>>;
  /** The scenes that do not exist for it. */
  readonly without?: readonly SceneName[];
  /** A text that the driver sends on every connection but its monitors. */
  readonly mark?: string;
  /** Starts the servers, with a login for each name. */
  start(stack: AsyncDisposableStack, names: readonly string[]): Promise<Servers>;
}
