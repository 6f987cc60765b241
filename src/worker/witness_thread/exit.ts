/**
 * Records what an exit would cut off, through the witness's thread, and tells the application's thread how far that is.
 *
 * @module
 */

import type { MemberState } from "../../core/step.ts";
import { mayBeListedAsLive } from "../../core/witness/review.ts";
import type { ExitCommand } from "../../ipc/exit.ts";
import { Latch } from "../../ipc/latch.ts";
import type { WitnessRoute } from "./route.ts";

/** Returns a function to call now, after each step, and when the loop ends. The member has a witness. */
export function recordExit(
  { writes, mayLeave, mayExit, recorded }: ExitCommand,
  member: MemberState,
  route: Pick<WitnessRoute, "exit">,
  isOver: () => boolean,
): () => void {
  let store: "unasked" | "asked" | "answered" | "failed" = "unasked";
  const review = (): void => {
    const isOwed = mayBeListedAsLive(member.witness!) || (writes.length > 0 && store !== "answered");
    if (isOwed && store === "unasked") {
      store = "asked";
      route.exit(writes, (isDone) => {
        store = isDone ? "answered" : "failed";
        review();
      });
    }
    const isFinal = isOver() || store === "failed" || (!isOwed && member.closing?.departure !== undefined);
    if (isFinal && !isOwed) new Latch(recorded).open();
    if (isFinal) new Latch(mayExit).open();
    if (isFinal || !isOwed || store === "answered") new Latch(mayLeave).open();
  };
  return review;
}
