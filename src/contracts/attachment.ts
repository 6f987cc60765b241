/**
 * What a witness can offer a member beyond its two calls: proofs that other members have ended, and a thread of its
 * own. A store offers them as `StoreTraits`.
 *
 * @module
 */

import type { Ends } from "../core/input.ts";
import type { StoreUser } from "./store_calls.ts";
import type { ThreadWiring } from "./thread_wiring.ts";

/** What a member gives its witness when it starts, so that the witness can tell it which other members have ended. */
export interface Attachment extends StoreUser {
  /** The key of the cluster's record. */
  readonly key: string;
  /** 16 random hex digits that identify this member in `Ends`, and in the cluster's record while it is a voter. */
  readonly id: string;
  /** The member's settings. Its jobs get the same object, on which the warning about PM2 notes that it was given. */
  readonly settings?: object;
  /** Takes proofs, found on this machine, that other members have ended. A false proof can cause two leaders. */
  onEnds(ends: Ends): void;
  /** Called once the witness is set up so that later members on this machine can prove this member's end. */
  onProvable?(): void;
  /** Takes each text that a `StoreConnection` has read or stored under `key`. */
  onText?(text: string): void;
}

/**
 * Registers a starting member with its witness. The member neither votes nor reads the record before this resolves. If
 * it rejects, so does the member's `ready`.
 */
export type Attach = (attachment: Attachment) => Promise<void>;

/** The worker of a member that may use the witness's thread. See `../relay/relay.ts`. */
export interface ThreadUser {
  post(command: ThreadWiring, transfer?: readonly object[]): void;
}

/** Lets a worker use the witness's thread. Call the returned function just before that worker is terminated. */
export type ShareThread = (user: ThreadUser) => () => void;

/**
 * A witness's offer of such a thread, usually a `WitnessThread`. It is `"needless"` if no application code runs on the
 * main thread, as in the `democracy` command.
 */
export type ThreadOffer = { locate(): ShareThread } | "needless";
