/**
 * The _occupant_ of a named election is the shard or the job that the library runs in it. An election of the
 * application's own has none. The election's handle calls these hooks, and knows no more of either.
 *
 * @module
 */

import type { Witness } from "../contracts/witness.ts";
import type { ResignReason } from "../core/effect.ts";
import type { LastWrite } from "../ipc/exit.ts";
import type { GatedShard } from "./http/request_gate.ts";
import type { Unfinished } from "./work/running_work.ts";

interface Hooks {
  /** Called when the loop wants to move the lead to the peer `to`. Returns whether the occupant asks for that later. */
  putsOffMove?(to: string): boolean;
  /** Called when a hand-over begins. Returns what may go on before the time of the aborted work begins. */
  onHandOver(reason: ResignReason): Unfinished | undefined;
  /** Called before the last hand-over, when the member closes or withdraws. */
  beforeQuit?(): void;
  /** Called once that hand-over has stopped waiting for the work. */
  afterQuit?(): void;
  /** Called when a peer is known to lead under this token. */
  onPeerLead?(token: number): void;
  /** Resolves once peers need not wait any longer after an expired lease. See `src/core/election/finishing.ts`. */
  finish(isAfterOutage: boolean): Promise<void>;
}

/** A shard. It counts as owned until its work has ended, while `isLeader()` of other elections ends with the abort. */
export interface ShardOccupant extends Hooks, GatedShard {
  readonly kind: "shard";
  /** Whether the shard has a `stop`, which cannot be called yet because `start` is running. */
  readonly awaitsStart: boolean;
}

/** A job. Its run has a signal of its own, and may go on after the lead has ended. */
export interface JobOccupant extends Hooks {
  readonly kind: "job";
  readonly name: string;
  /** How long a hand-over lets a run go on, in ms. */
  readonly patience: number;
  /** Whether a run is in progress and has not been aborted. */
  isLive(): boolean;
  /** Whether the application's function has begun and not returned. If not, a run can only be waiting for the store. */
  isWorking(): boolean;
  /** Returns what must be written to this store for the current run, if the process exits during the run. */
  lastWrite(store: Witness): LastWrite | undefined;
  /** Called when the lease of the lead may end earlier than it last said, so that the run checks it again. */
  reviewLease(): void;
}

/** A shard or a job. */
export type Occupant = ShardOccupant | JobOccupant;

/** Returns the job of a handle's election, if it has one. */
export function jobOf({ occupant }: { readonly occupant?: Occupant }): JobOccupant | undefined {
  return occupant?.kind === "job" ? occupant : undefined;
}

/** Returns the shard of a handle's election, if it has one. */
export function shardOf({ occupant }: { readonly occupant?: Occupant }): ShardOccupant | undefined {
  return occupant?.kind === "shard" ? occupant : undefined;
}
