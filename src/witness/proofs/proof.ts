/**
 * Decides what proves that another member of this machine has ended. A false proof can cause two leaders.
 *
 * Each member has an _entry_ file in a shared folder, and listens on a Unix socket beside it. The kernel closes the
 * socket when the process ends, so a refused connection is a proof, if the socket is the member's own and not a copy.
 *
 * @module
 */

import type { Socket } from "node:net";
import type { Ends } from "../../core/input.ts";
import { type Entry, socketName } from "./entries.ts";
import { isRefusalProof } from "./refusal.ts";
import { connectTo } from "./sockets.ts";

const PROBES_AT_ONCE = 32;

/** The rules for which files in a folder can be trusted. `local()` and the stores each have their own. */
export interface Evidence {
  readonly folder: string;
  /**
   * Whether a refusal by the entry's socket would mean anything. A socket made on another machine, for example, refuses
   * connections even while its member runs.
   */
  isWatchable(entry: Entry): Promise<boolean>;
  /** Whether the entry's files prove its end without a connection. */
  isListedAsEnded(entry: Entry): Promise<boolean>;
}

/**
 * The result of connecting to a member: the open connection, a proof of its end, a failure that proves nothing, or
 * "unwatchable" if its socket cannot be trusted.
 */
export type Finding = Socket | "ended" | "unknown" | "unwatchable";

/** A folder's entries, by what is known of them. */
export interface Survey {
  /** Those whose members have certainly ended. */
  readonly proved: readonly Entry[];
  /** Those whose end this member can never prove, because it cannot trust their sockets. */
  readonly unprovable: readonly Entry[];
}

/** Connects to a member. The caller must destroy the connection. */
export async function knock(evidence: Evidence, entry: Entry): Promise<Finding> {
  if (!await evidence.isWatchable(entry)) return "unwatchable";
  const answer = await connectTo(evidence.folder, socketName(entry.place));
  if (answer !== "refused") return answer;
  // Check the socket again, because the folder may have been replaced by a copy since the first check.
  return isRefusalProof(evidence.folder, entry) && await evidence.isWatchable(entry) ? "ended" : "unknown";
}

/** Checks each entry once for a proof of its end. */
export async function survey(evidence: Evidence, entries: readonly Entry[]): Promise<Survey> {
  const look = async (entry: Entry): Promise<Finding> => {
    const finding = await evidence.isListedAsEnded(entry) ? "ended" : await knock(evidence, entry);
    return typeof finding === "string" ? finding : finding.destroy();
  };
  const findings: Finding[] = [];
  for (let first = 0; first < entries.length; first += PROBES_AT_ONCE) {
    findings.push(...await Promise.all(entries.slice(first, first + PROBES_AT_ONCE).map(look)));
  }
  return {
    proved: entries.filter((_, index) => findings[index] === "ended"),
    unprovable: entries.filter((_, index) => findings[index] === "unwatchable"),
  };
}

/**
 * Builds the report that this member gets of the `proved` entries. `ended` lists the members whose lease may outlive
 * them, and `gone` the others. `isAlone` says that no other member runs or has a lease in use.
 */
export function endsOf(proved: readonly Entry[], isAlone: boolean): Ends {
  return {
    ended: proved.filter(({ isOutlived }) => isOutlived).map(({ place }) => place),
    gone: proved.filter(({ isOutlived }) => !isOutlived).map(({ place }) => place),
    isAlone,
  };
}
