/**
 * The seam through which `@polis/democracy/fence` learns whose work calls it.
 *
 * @module
 */

import { randomBoot } from "../ipc/random_boot.ts";

/** A member, as the fence's table names it. */
export interface Identity {
  readonly cluster: string;
  /** Random, because two processes can have one `id`. */
  readonly member: string;
  /** Whether nobody chose the cluster's name, so that another service may have the same. */
  readonly isUnnamed: boolean;
  warnOnce(text: string): void;
}

/** Returns a new member's identity. `scope` is that of a test. */
export function newIdentity(
  { cluster, isUnnamed, scope }: Pick<Identity, "cluster" | "isUnnamed"> & { readonly scope: string | undefined },
  warn: (text: string) => void,
): Identity {
  const warned = new Set<string>();
  return {
    cluster: scope === undefined ? cluster : `${cluster} (test ${scope})`,
    member: randomBoot(),
    isUnnamed: isUnnamed && scope === undefined,
    warnOnce(text): void {
      if (!warned.has(text)) warn(text);
      warned.add(text);
    },
  };
}

/** One firing of a schedule, through all its attempts. */
export interface Firing {
  readonly at: number;
  readonly isTriggered: boolean;
}

/** One leadership, or one run of a job. */
export interface Holder {
  readonly identity: Identity;
  /** The name; undefined for the default election. */
  readonly election: string | undefined;
  readonly token: number;
  /** Orders a member's runs that share a token. It is 0 for all work under one leadership. */
  readonly claim: number;
  readonly firing?: Firing;
  /** When a `runOnce` was last removed. */
  readonly removedAt?: number;
  /** `remedy` is for a holder whose lease still holds. There is none if a higher token would not help. */
  onRefused(error: Error, remedy?: string): void;
  /** Called with the error if another transaction kept this holder from its row, and without once it has the row. */
  setConflict?(error?: unknown): void;
}

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const HOLDER = Symbol.for("@polis/democracy/holder");

/** Ties a holder to the signal of its work, which survives any copy of the work's argument. */
export function setHolder(signal: AbortSignal, holder: Holder): void {
  Object.defineProperty(signal, HOLDER, { value: holder });
}

/** Returns the holder behind the argument of some work, or undefined for anything else. */
export function holderOf(context: unknown): Holder | undefined {
  return Object(context).signal?.[HOLDER];
}
