/**
 * A store provides a way to open one connection, and the calls on it. `Pool` decides when to do either.
 *
 * @module
 */

import type { Socket } from "node:net";
import { clearTimeout, setTimeout } from "node:timers";
import { LinkedController } from "../../base/abort.ts";
import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { withKind } from "../../base/failure_kind.ts";
import { endsWithin, runningTime } from "../../base/waits.ts";
import type { Witness } from "../../host/witness.ts";
import type { TableOptions } from "./table_options.ts";
import type { StoreUrl } from "./store_url.ts";

/** What the pool knows of an open connection. */
export interface PoolLink {
  /** How many calls it takes together, if more than one. */
  readonly batchSize?: number;
}

/** The calls on one connection. None writes after its signal has aborted, or rejects while the server works on it. */
export interface Link extends PoolLink, Pick<Witness, "read" | "swap"> {
  /** Whether the witness has yet to create its table, which its first read does. */
  lacksTable?(signal: AbortSignal): Promise<boolean>;
}

/** What a connection knows of its owner. */
export interface Owner {
  /** Aborts when the connection must close, also during or after a failed login. */
  readonly closed: AbortSignal;
  /**
   * `CONNECTING_TIME`, stretched while this thread is busy. It is for a driver that cannot use {@linkcode inLoginTime},
   * because its own limit also makes it try another host or give a reason.
   */
  readonly connectingTime: number;
  /** Says that the connection has ended by itself, or should be replaced. */
  onLost(): void;
  /** Each member logs each message once. */
  warn(message: string): void;
}

/** Opens the connections of one store object. */
export interface Connector<Opened = Link> {
  open(owner: Owner): Opened | Promise<Opened>;
  /** Returns the ms for which the server has asked to be left alone with this error, or 0. */
  retryAfter?(error: unknown): number;
  /** Returns a warning for the start of a member, if there is one. */
  advice?(): string | undefined | Promise<string | undefined>;
}

/**
 * Learns where a connection has really gone, before its login, and gets undefined when it closes. Two connections with
 * the same destination reach the same store. Only a driver that shows its socket calls this.
 */
export type OnDestination = (destination: string | undefined) => void;

/** Returns the connector for a URL. The options are validated. */
export type Connect = (url: StoreUrl, options: TableOptions, onDestination?: OnDestination) => Connector;

/** A client that reports its failures as events. */
export interface Emitter {
  on(event: string, listener: (error: unknown) => void): unknown;
}

/** A call has had no effect because of another session's lock, and can be repeated. */
export class LockedError extends Error {
  constructor(options?: ErrorOptions) {
    super("another transaction has locked the record or its table; commit it, or roll it back", options);
    withKind(this, "locked");
  }
}

/** How long a client may take to connect, in ms. */
export const CONNECTING_TIME = 5000;
/** How long the server may work on a statement, in ms. It has stopped before the pool gives up on the connection. */
export const STATEMENT_TIME = 5000;
/** How long a driver has to say goodbye to its server, in ms. */
export const CLOSING_TIME = 25;

/** After this many ms on the application's connections, the witness tries again to get its own. */
export const BORROWING_TIME = 60_000;

/** Its timers do not keep the process alive. */
export const UNHELD_CLOCK: Clock = {
  ...SYSTEM_CLOCK,
  after(ms, run): () => void {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
};

/** A login has taken too long. */
export class LateLoginError extends Error {}

/** Limits a login. That takes many turns of this thread, so the time in which it is blocked does not count. */
export async function inLoginTime<Result>(login: Promise<Result>, ms: number = CONNECTING_TIME): Promise<Result> {
  if (await endsWithin(login, ms, runningTime(UNHELD_CLOCK))) return login;
  throw new LateLoginError(`no answer within ${ms} ms`);
}

/** A client without an error listener ends the process when its server restarts. The next call reports the failure. */
export function ignore(): void {}

/** Drivers wait for the server to close, which a silent one never does. An application's own socket may be any stream. */
export function destroySoon(socket: Partial<Socket> | undefined): void {
  setTimeout(() => socket?.on?.("error", ignore).destroy(), CLOSING_TIME).unref();
}

/** Connects in one of several ways. If that fails, what it has opened is closed, and the owner can try the next. */
export async function tryOpening<Opened>(
  owner: Owner,
  open: (owner: Owner) => Opened | Promise<Opened>,
): Promise<Opened> {
  const closing = new LinkedController(owner.closed);
  let isOpen = false;
  try {
    const opened = await open({ ...owner, closed: closing.signal, onLost: () => isOpen && owner.onLost() });
    isOpen = true;
    return opened;
  } catch (error) {
    closing.abort();
    throw owner.closed.reason ?? error;
  }
}

/** Returns the warning for a witness that has to use the application's connections. */
export function sharingWarning(why: string, remedy = "Pass the store's URL instead of the client"): string {
  return `The witness shares its connections with the application, because ${why}, so a long queue, a silent connection ` +
    `or a failover can end a lease or a job. ${remedy}.`;
}
