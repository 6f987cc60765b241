/**
 * Accounting for dropped packets.
 *
 * @module
 */

import type { CoreDrop } from "./effect.ts";
import type { Context } from "./context.ts";

/** Counts a packet, or a part of it, as ignored. */
export function drop({ effects }: Context, reason: CoreDrop): undefined {
  effects.push({ kind: "dropped", reason });
}
