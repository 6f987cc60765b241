/**
 * The interface of a benchmarked system that elects one of several processes.
 *
 * @module
 */

import type { Server } from "../../../support/harness/servers.ts";

/** A program and its arguments. */
export interface Program {
  readonly program: string;
  readonly args: readonly string[];
}

/** The environment shared by a contender's members. */
export interface Stand {
  /** The port of each member, on loopback. */
  readonly ports: readonly number[];
  /** A folder that is removed afterwards. */
  readonly folder: string;
  /** The port of its store on loopback, if it has one. */
  readonly storePort: number | undefined;
}

/**
 * Starts a server. `enter` is the command prefix that puts it on the members' network.
 *
 * @throws {UnavailableError} If its program is not installed.
 */
export type Store = (enter: readonly string[]) => Promise<Server>;

/** Returns a member's command. `round` counts the cold starts, each of which is that of a new cluster. */
export type Launch = (index: number, round: number) => Program;

/** A leader election system. */
export interface Contender {
  /** The name shown in the table. */
  readonly name: string;
  /** The heartbeat interval in ms. */
  readonly interval: number;
  /** The lease, session or failure detection timeout in ms. */
  readonly timeout: number;
  /** A note on its results. */
  readonly remark?: string;
  /** The server that its members need. */
  readonly store?: Store;
  /**
   * Sets up the members' other dependencies.
   *
   * @throws {UnavailableError} If this machine lacks a prerequisite.
   */
  prepare(stand: Stand): Promise<Launch>;
}

/** Returns a contender's name and timing, which identify it. */
export function labelOf({ name, interval, timeout }: Contender): string {
  return `${name} ${interval}/${timeout}`;
}
