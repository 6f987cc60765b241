/**
 * The JSON-lines protocol between the script and a multi-member process, over stdin and stdout.
 *
 * @module
 */

/** Settings for all members of a process. */
export interface CrowdSettings {
  readonly sources: readonly string[];
  readonly peers: readonly string[];
  readonly cluster: string;
  readonly interval: number;
  readonly timeout: number;
}

/** From the script to a process. */
export type CrowdCommand =
  | { readonly name: "join"; readonly settings: CrowdSettings }
  | { readonly name: "look" }
  | { readonly name: "usage" }
  | { readonly name: "memory" };

/** The combined view of one process's members. */
export interface CrowdView {
  /** The smallest cluster size that any member sees, including itself. */
  readonly fewest: number;
  /** The distinct leader ids that they see. Null means no leader. */
  readonly leaders: readonly (string | null)[];
  /** Members removed by any of them since the start. */
  readonly removals: number;
}

/** A member's traffic since it started. */
export interface MemberTraffic {
  readonly id: string;
  readonly sent: number;
  readonly bytesSent: number;
  readonly received: number;
  readonly dropped: number;
}

/** A process's resource usage since it started. */
export interface CrowdUsage {
  /** Uptime in ms. */
  readonly at: number;
  /** User and system CPU time, in ms. */
  readonly cpu: number;
  readonly members: readonly MemberTraffic[];
}

/** Memory usage after a garbage collection, in bytes. */
export interface CrowdMemory {
  readonly rss: number;
  /** Objects in use. */
  readonly heap: number;
}

/** The reply to each command. */
export interface CrowdAnswers {
  readonly join: { readonly joined: number };
  readonly look: CrowdView;
  readonly usage: CrowdUsage;
  readonly memory: CrowdMemory;
}

/** From a process to the script. */
export type CrowdLine =
  | { readonly reply: number; readonly answer: CrowdAnswers[keyof CrowdAnswers] }
  | { readonly reply: number; readonly error: string };
