/**
 * The messages of the witness's thread (see `relay.ts`). Each guest sends its requests to the keeper, which passes them
 * on with that guest's number.
 *
 * @module
 */

import type { LastWrite } from "../ipc/exit.ts";
import type { RelayAnswer, RelayCall, StoreWarning } from "../ipc/protocol.ts";
import type { LeaseRenewal } from "../ipc/run_hold.ts";
import type { ThreadRecipe } from "../contracts/thread_wiring.ts";

/**
 * From a member to the keeper. The `need` of a `join` is `"lasting"` if the member's options call for the thread all
 * the time, and the keeper then starts it even if memory is short. It is `"passing"` if the application's thread just
 * lags.
 */
export type ThreadRequest =
  | { readonly type: "join"; readonly cluster: string; readonly timeout: number; readonly need: "lasting" | "passing" }
  | { readonly type: "leave" }
  | { readonly type: "exit"; readonly writes: readonly LastWrite[] }
  | { readonly type: "renew"; readonly renewal: LeaseRenewal }
  | ThreadCall;

/**
 * A call to the witness. `destination` names the address and database that the application's thread has connected to.
 * If it is set, the witness's thread makes the call only if its own connection has reached the same.
 */
export type ThreadCall = RelayCall & { readonly destination?: string };

/**
 * Answers a call. `record` is the cluster's record as the thread has read it, by which the member checks that the
 * thread uses the right store.
 */
export interface ThreadAnswer {
  readonly type: "answer";
  readonly call: RelayCall;
  readonly answer: RelayAnswer;
  readonly record: string | undefined;
}

/** Answers `exit`. `record` is the cluster's record if the store has accepted all writes, and otherwise undefined. */
interface ExitAnswer {
  readonly type: "exit";
  readonly record: string | undefined;
}

/** Answers `join`, once the thread runs and has loaded the store's driver. */
interface JoinAnswer {
  readonly type: "joined";
}

type ThreadNews = ThreadAnswer | JoinAnswer | ExitAnswer | StoreWarning;

/** From the keeper to a member. After `failed`, the thread has ended, and the member must join again to use it. */
export type ThreadReply = ThreadNews | { readonly type: "failed"; readonly reason: string };

/** From the keeper to the thread. The recipe comes first. */
export type ThreadCommand<Store = unknown> =
  | ThreadRecipe<Store>
  | { readonly guest: number; readonly request: ThreadRequest };

/** From the thread to the keeper. */
export type ThreadReport = ThreadNews & { readonly guest: number };
