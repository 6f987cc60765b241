/**
 * Renews the lease in a job's record for a blocked application thread. See `src/worker/held_runs.ts`.
 *
 * @module
 */

import { objectIn } from "../../base/json_text.ts";
import type { LeaseRenewal } from "../../ipc/run_hold.ts";

/**
 * Returns the text that is to replace the stored one, or undefined if that does not show the run. The call may arrive
 * late, after further writes of the application's thread. So it keeps a stored lease as it is, and can only add
 * protection.
 *
 * `wall` becomes the lease's `renewals`, which the application's thread counts from 1. If that thread could repeat one of
 * these texts, it would take the text for its own write, and count its lease from too late.
 */
export function renewed(text: string | undefined, { run, firstLease }: LeaseRenewal, wall: number): string | undefined {
  const stored = text === undefined ? undefined : objectIn(text);
  const last = Object(stored?.last);
  if (stored === undefined || Object.entries(run).some(([field, value]) => last[field] !== value)) return undefined;
  const record = stored.lease === undefined ? { ...stored, ...firstLease } : stored;
  return JSON.stringify({ ...record, lease: { ...Object(record.lease), renewals: Math.floor(wall) } });
}
