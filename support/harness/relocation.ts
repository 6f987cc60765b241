/**
 * What the application's thread does when the core asks for a lead to move.
 *
 * @module
 */

import type { Effect } from "../../src/core/effect.ts";
import type { InputEvent } from "../../src/core/input.ts";

/** Returns the resignation that answers `relocate`. */
export function resignationFor(
  { election, to }: Extract<Effect, { kind: "relocate" }>,
): Extract<InputEvent, { kind: "resign" }> {
  return { kind: "resign", election, to, reason: to === undefined ? "requested" : "outweighed" };
}
