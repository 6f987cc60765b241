/**
 * Former names of public types.
 *
 * @module
 */

import type { BroadcastChange, BroadcastPost, BroadcastSender, BroadcastState } from "../ipc/broadcast.ts";
import type { LeadContext } from "../host/work/lead_tasks.ts";
import type { NodeInfo } from "../host/roster.ts";
import type { DurationStats } from "../ipc/durations.ts";

/** @deprecated Use {@linkcode BroadcastChange}. */
export type Change = BroadcastChange;
/** @deprecated Use {@linkcode BroadcastPost}. */
export type Post = BroadcastPost;
/** @deprecated Use {@linkcode BroadcastSender}. */
export type Sender = BroadcastSender;
/** @deprecated Use {@linkcode BroadcastState}. */
export type State = BroadcastState;
/** @deprecated Use {@linkcode DurationStats}. */
export type Durations = DurationStats;
/** @deprecated Use {@linkcode NodeInfo}. */
export type Node = NodeInfo;
/** @deprecated Use {@linkcode LeadContext}. */
export type Lead = LeadContext;
