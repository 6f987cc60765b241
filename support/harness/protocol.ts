/**
 * The JSON-lines protocol between the script and a member process, over stdin and stdout.
 *
 * @module
 */

import type { Stats } from "../../mod.ts";
import type { Belief, FirstAnswer } from "./belief.ts";

/** A member's settings. */
export interface JoinSettings {
  readonly id: string;
  readonly weight: number;
  readonly source: string;
  /** The advertised address, if it differs from `source`. */
  readonly advertise?: string;
  readonly peers: readonly string[];
  readonly cluster: string;
  readonly interval: number;
  readonly timeout: number;
  /** A duration in ms, or "until-idle". Defaults to `timeout`. */
  readonly quarantine?: number | "until-idle" | undefined;
  /** The path of the state file, if any. */
  readonly state?: string | undefined;
  /** The folder of the witness, if there is one. */
  readonly witnessFolder?: string | undefined;
  readonly stallTimeout: number;
  /** Defaults to a majority. */
  readonly quorum?: "none";
  /** The worker module's URL, if a bundler has moved it. */
  readonly workerUrl?: string;
  /** Time between `isLeader()` samples, in ms. 0 disables sampling. */
  readonly sampleEvery: number;
  /** Time between periodic status reports, in ms. With 0, only changes are reported. */
  readonly statusEvery: number;
}

/** From the script to a member. */
export type Command =
  | { readonly name: "join"; readonly settings: JoinSettings }
  /** Calibrates the clock and starts a new record. */
  | { readonly name: "watch" }
  | { readonly name: "record" }
  /** Blocks the main thread. */
  | { readonly name: "block"; readonly ms: number }
  | { readonly name: "resign" }
  | { readonly name: "leave" }
  | { readonly name: "usage" }
  /** Enters this many named elections. */
  | { readonly name: "stand"; readonly elections: number }
  | { readonly name: "leads" };

/** An event emitted by a member. */
export interface Happening {
  readonly type: "added" | "removed" | "leader" | "elected" | "resigned" | "error";
  /** Machine time. */
  readonly at: number;
  /** The member concerned, or null if there is no leader. */
  readonly id: string | null;
  readonly token?: number;
  readonly reason?: string;
}

/** A member's observations since `watch`. */
export interface MemberRecord {
  readonly beliefs: readonly Belief[];
  readonly firstAnswers: readonly FirstAnswer[];
  readonly samples: number;
  readonly longestGap: number;
  readonly happenings: readonly Happening[];
}

/** A process's resource usage since it started. */
export interface Usage {
  readonly at: number;
  /** User and system CPU time, in ms. */
  readonly cpu: number;
  /** Resident memory in bytes. */
  readonly rss: number;
  /** Absent before it joined. */
  readonly stats?: Stats;
}

/** The reply to each command. */
export interface Answers {
  /** The machine times of the constructor call and of `ready` resolving. */
  readonly join: { readonly started: number; readonly ready: number };
  readonly watch: { readonly at: number };
  readonly record: MemberRecord;
  /** The start and end of the block, and the result of `isLeader()` immediately after it. */
  readonly block: { readonly from: number; readonly to: number; readonly leads: boolean };
  /** When it was called. */
  readonly resign: { readonly at: number };
  readonly leave: { readonly at: number };
  readonly usage: Usage;
  readonly stand: { readonly at: number };
  /** The number of named elections that it leads, and the time of its latest win, if any. */
  readonly leads: { readonly led: number; readonly electedAt: number | undefined };
}

/** An unsolicited status report. */
export interface MemberStatus {
  /** Machine time. */
  readonly at: number;
  readonly leads: boolean;
  readonly token: number | null;
  /** The remaining lease time in ms. */
  readonly remaining: number;
  /** The id of the leader. */
  readonly leader: string | null;
  /** The ids of the live members, including this one. */
  readonly members: readonly string[];
}

/** From a member to the script. */
export type Line =
  | { readonly status: MemberStatus }
  | { readonly reply: number; readonly answer: Answers[keyof Answers] }
  | { readonly reply: number; readonly error: string };
