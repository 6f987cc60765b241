/**
 * The messages between a member, the keeper of its witness's thread, and that thread.
 *
 * @module
 */

import type { LastWrite } from "./exit.ts";
import type { RelayAnswer, RelayCall, StoreWarning } from "./protocol.ts";
import type { ThreadRecipe } from "./thread_wiring.ts";

/** From a member to the keeper. A `"lasting"` need is the user's choice, and holds even if memory is short. */
export type ThreadRequest =
  | { readonly type: "join"; readonly cluster: string; readonly timeout: number; readonly need: "lasting" | "passing" }
  | { readonly type: "leave" }
  | { readonly type: "exit"; readonly writes: readonly LastWrite[] }
  | ThreadCall;

/** With a `destination`, the thread makes the call only if its own connection has gone there too. */
export type ThreadCall = RelayCall & { readonly destination?: string };

/** `record` is the text that the thread has found under the cluster's key. */
export interface ThreadAnswer {
  readonly type: "answer";
  readonly call: RelayCall;
  readonly answer: RelayAnswer;
  readonly record: string | undefined;
}

/** Answers `exit`. It has the record only if the store has taken all writes. */
interface ExitAnswer {
  readonly type: "exit";
  readonly record: string | undefined;
}

/** Answers `join`, once the thread runs and has loaded its driver. */
interface JoinAnswer {
  readonly type: "joined";
}

type ThreadNews = ThreadAnswer | JoinAnswer | ExitAnswer | StoreWarning;

/** From the keeper to a member. After a failure, the member has left. */
export type ThreadReply = ThreadNews | { readonly type: "failed"; readonly reason: string };

/** From the keeper to the thread. The recipe comes first. */
export type ThreadCommand<Store = unknown> =
  | ThreadRecipe<Store>
  | { readonly guest: number; readonly request: ThreadRequest };

/** From the thread to the keeper. */
export type ThreadReport = ThreadNews & { readonly guest: number };
