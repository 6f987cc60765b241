/**
 * What this package's stores say of themselves, beyond the public `Witness`.
 *
 * An application may wrap a store. The traits are one enumerable property, so a spread or a Proxy keeps them, and a
 * class around the store has none. Two traits describe the store's own `read` and `swap`, and are lost as soon as the
 * application replaces either call: `thread` and `hasOwnDeadline`.
 *
 * @module
 */

import type { Attach, ThreadOffer } from "../host/seams.ts";
import type { Witness } from "../host/witness.ts";

/** An application's own store has none of these. */
export interface StoreTraits {
  /** Called for each member that uses the store, before that member's first call. */
  readonly attach?: Attach;
  /** Makes the same calls on another thread while the application blocks its own. Lost if a call is replaced. */
  readonly thread?: ThreadOffer;
  /** Set if the store queues its calls, and ends each one itself. Lost if a call is replaced. */
  readonly hasOwnDeadline?: true;
  /** Set if the calls also hold the lock of the pods that the members replace. That lock limits a member's options. */
  readonly formerLock?: FormerLockTraits;
  /** The most jobs that the store has room for, which is no more than one list of names holds. */
  readonly maxJobs?: number;
  /** The most firings of one job that its record has room to offer for a retry. */
  readonly maxRetriable?: number;
  /** Set if all keys share one object. Calls at one time then share a request, and two members' writes conflict. */
  readonly writesConflict?: true;
  /** Set if no other service can use the same keys, whatever the name of the cluster. */
  readonly isOfOneService?: true;
}

/** What a former lock demands of a member. */
export interface FormerLockTraits {
  /** No lease may outlast a call to the witness by more than this many ms. */
  readonly duration: number;
  /** Why this lock may not keep the old pods out. A member logs that and starts, because its fleet may already run. */
  readonly danger?: string;
  /**
   * Returns when the members took the lock from the old pods, in Unix ms, or 0 if they created it. Returns undefined
   * unless they held it at this member's last look.
   */
  heldSince(): number | undefined;
  /** Returns when the old holder last renewed the lock before that takeover, in Unix ms, if that is known. */
  gapStart(): number | undefined;
  /** Throws if the option `fencing` would write to the lock. */
  checkFencing(fencing: unknown): void;
}

/** Both answers of {@linkcode traitsOf} are made in advance, because jobs ask for each call. */
interface Marking extends Pick<Witness, "read" | "swap"> {
  /** The traits while the store has the calls above. */
  readonly traits: StoreTraits;
  readonly withOtherCalls: StoreTraits;
}

// The symbols come from the global registry, because the npm package has a copy of this module in each entry point.
const TRAITS = Symbol.for("@polis/democracy/store-traits");

// A store and its member may come from copies of different releases, and 0.5.0 knows only these symbols. A member that
// missed a former lock could lead beside an old pod, and one that missed `attach` would not close its connections.
const OLD_ATTACH = Symbol.for("@polis/democracy/attach");
const OLD_FORMER_LOCK = Symbol.for("@polis/democracy/former-lock");

const NO_TRAITS: StoreTraits = {};

/** Adds traits to those that a store has with its present calls, and returns that store. */
export function withTraits<Store extends Witness>(store: Store, added: StoreTraits): Store {
  const traits = { ...traitsOf(store), ...added };
  const withOtherCalls = { ...traits, thread: undefined, hasOwnDeadline: undefined };
  const marking: Marking = { traits, withOtherCalls, read: store.read, swap: store.swap };
  return Object.assign(store, { [TRAITS]: marking, [OLD_ATTACH]: traits.attach, [OLD_FORMER_LOCK]: traits.formerLock });
}

/** Returns the traits of a store. Any other value has none, so an option can be passed before it is validated. */
export function traitsOf(store: unknown): StoreTraits {
  const given = Object(store);
  const marking: Marking | undefined = given[TRAITS];
  if (marking !== undefined) {
    return marking.read === given.read && marking.swap === given.swap ? marking.traits : marking.withOtherCalls;
  }
  if (given[OLD_ATTACH] === undefined && given[OLD_FORMER_LOCK] === undefined) return NO_TRAITS;
  return { attach: given[OLD_ATTACH], formerLock: given[OLD_FORMER_LOCK] };
}
