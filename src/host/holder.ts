/**
 * The seam through which `@polis/democracy/fence` learns whose work calls it.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../base/clock.ts";
import { messagesIn } from "../base/error_code.ts";
import { type Log, secondsOf } from "../base/log/events.ts";
import { warnOnceTo } from "../base/log/warning_limiter.ts";
import { randomBoot } from "../ipc/random_boot.ts";

/** A member, as the fence's table names it. */
export interface Identity {
  readonly cluster: string;
  /** Random, because two processes can have one `id`. */
  readonly member: string;
  /** Whether nobody chose the cluster's name, so that another service may have the same. */
  readonly isUnnamed: boolean;
  readonly log: Log;
  /** Logs a `configuration` warning, unless this member's fences have already logged the same text. */
  warnOnce(text: string): void;
}

/** Returns a new member's identity. `scope` is that of a test. */
export function newIdentity(
  { cluster, isUnnamed, scope }: Pick<Identity, "cluster" | "isUnnamed"> & { readonly scope: string | undefined },
  log: Log,
): Identity {
  return {
    cluster: scope === undefined ? cluster : `${cluster} (test ${scope})`,
    member: randomBoot(),
    isUnnamed: isUnnamed && scope === undefined,
    log,
    warnOnce: warnOnceTo(log),
  };
}

/** One firing of a schedule, through all its attempts. */
export interface FiringId {
  readonly at: number;
  readonly isTriggered: boolean;
}

/** What the fence knows when it has failed to get its row. */
export interface FailedFence {
  /** The ms for which a frozen process can keep the row locked. */
  readonly lockLimit: number;
  /** Whether it has seen another transaction hold the row. Without that, the database may only be slow or away. */
  readonly hasMetRival: boolean;
}

/** One leadership, or one run of a job. */
export interface FenceHolder {
  readonly identity: Identity;
  /** The name; undefined for the default election. */
  readonly election: string | undefined;
  readonly token: number;
  /** Orders a member's runs that share a token. It is 0 for all work under one leadership. */
  readonly claim: number;
  readonly firing?: FiringId;
  /** The job's other firings that may run again: those that `retry` offers, and one that waits for another attempt. */
  readonly resumable?: readonly FiringId[];
  /** Those of `firing` and `resumable` whose progress its last `fence` found evicted. The fence will always refuse them. */
  evicted?: readonly FiringId[];
  /** When a `runOnce` was last removed. */
  readonly removedAt?: number;
  /** Of its last fenced transaction. `since` is on the machine's monotonic clock. */
  idleLimit?: { readonly ms: number; readonly since: number };
  /** Of its last `fence` that has not got the row. */
  failedFence?: FailedFence;
  hasLease(): boolean;
  /** `remedy` is for a holder whose lease still holds. There is none if a higher token would not help. */
  onRefused(error: Error, remedy?: string): void;
  /** Called with the error if another transaction kept this holder from its row, and without once it has the row. */
  setConflict?(error?: unknown, awaitsTable?: boolean): void;
}

/** Names the idle limit if it may be why the work has thrown. Most drivers only say that their connection is gone. */
export function explainFailure({ idleLimit, identity }: FenceHolder, error: unknown): void {
  if (idleLimit === undefined || SYSTEM_CLOCK.now() - idleLimit.since < idleLimit.ms) return;
  if (!/connection|ECONNRESET|EPIPE|already (?:released|complete)/iu.test(messagesIn(error).join())) return;
  identity.warnOnce(
    `Fenced work has lost a connection, perhaps because Postgres ends its transaction after ${
      secondsOf(idleLimit.ms)
    } ` +
      'without a statement. That is the lower of the option "idleTimeout" and idle_in_transaction_session_timeout',
  );
}

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const HOLDER = Symbol.for("@polis/democracy/holder");

/** Ties a holder to the signal of its work, which survives any copy of the work's argument. */
export function setHolder(signal: AbortSignal, holder: FenceHolder): void {
  Object.defineProperty(signal, HOLDER, { value: holder });
}

/** Returns the holder behind the argument of some work, or undefined for anything else. */
export function holderOf(context: unknown): FenceHolder | undefined {
  return Object(context).signal?.[HOLDER];
}
