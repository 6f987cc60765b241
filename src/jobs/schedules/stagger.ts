/**
 * Lets members claim their firings one after another, in a store where any two writes conflict.
 *
 * @module
 */

import type { Job } from "../runs/job.ts";

/** In ms: the time for one member's read and write, and the longest delay of a firing. */
const CLAIM_DELAY = { turn: 50, longest: 500 } as const;

/** Returns the ms by which this member delays the claim of a firing. */
export function staggerOf({ host, client, shared }: Job): number {
  if (!client.traits.writesConflict) return 0;
  const { id } = host.settings;
  const order = [...new Set([id, ...shared.news.leadersIn(client.witness)])].sort();
  return order.indexOf(id) * Math.min(CLAIM_DELAY.turn, CLAIM_DELAY.longest / order.length);
}
