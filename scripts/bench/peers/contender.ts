/**
 * The interface of a benchmarked system that elects one of several processes.
 *
 * @module
 */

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
  /** Starts a server on the members' network. It is stopped afterwards. */
  serve(program: Program): Promise<void>;
}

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
  /**
   * Sets up the members' dependencies. Returns a function that maps a member's index to its command.
   *
   * @throws {UnavailableError} If this machine lacks a prerequisite.
   */
  prepare(stand: Stand): Promise<(index: number) => Program>;
}

/** Returns a contender's name and timing, which identify it. */
export function labelOf({ name, interval, timeout }: Contender): string {
  return `${name} ${interval}/${timeout}`;
}
