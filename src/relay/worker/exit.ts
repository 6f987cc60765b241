/**
 * Handles an exit of the process, during which the application's thread runs no more tasks and so cannot call the
 * store. The store may still have to learn that this voter has ended, and how the jobs' runs have ended. Those writes
 * go through the witness's thread (see `../relay.ts`).
 *
 * The application's thread blocks on three latches, which this module opens: `mayLeave` lets it announce the member's
 * departure, `mayExit` lets the process end, and `recorded` says that nothing is left unrecorded.
 *
 * An exit needs no write if it interrupts no run and a majority of the voters confirm that they stay, because those
 * voters will record this member's end.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import type { MemberState } from "../../core/step.ts";
import { mayBeListedAsLive } from "../../core/witness/review.ts";
import { hasStayingMajority } from "../../core/witness/staying_voters.ts";
import type { ExitCommand } from "../../ipc/exit.ts";
import { Latch } from "../../ipc/latch.ts";
import type { WitnessRoute } from "./route.ts";

/** The ms for which an exit waits for the voters' acks before it turns to the store. Later acks still count. */
const ACK_WAIT = 100;

/** What an exit needs of the loop, whose member has a witness. */
export interface ExitOwner {
  readonly member: MemberState;
  readonly route: Pick<WitnessRoute, "exit">;
  readonly clock: Pick<Clock, "after">;
  isOver(): boolean;
  pingVoters(): void;
}

/**
 * Begins the exit. Returns a function that checks its progress and opens the latches. Call that function at once, after
 * each step of the core, and when the loop ends.
 */
export function recordExit(
  { writes, hasRuns, mayLeave, mayExit, recorded }: ExitCommand,
  { member, route, clock, isOver, pingVoters }: ExitOwner,
): () => void {
  const witness = member.witness!;
  let voters: "unasked" | "asked" | "overdue" | "staying" = "unasked";
  let store: "unasked" | "asked" | "answered" | "failed" = "unasked";
  let pingedAt = Infinity;

  const review = (): void => {
    if (hasStayingMajority(witness, pingedAt)) voters = "staying";
    if (voters === "staying") return [recorded, mayExit, mayLeave].forEach((buffer) => new Latch(buffer).open());
    const isOwed = mayBeListedAsLive(witness) || (writes.length > 0 && store !== "answered");
    const mayBeAcked = voters !== "unasked" && hasStayingMajority(witness);
    const awaitsAcks = mayBeAcked && voters === "asked";
    if (isOwed && store === "unasked" && !awaitsAcks) {
      store = "asked";
      route.exit(writes, (isDone) => {
        store = isDone ? "answered" : "failed";
        review();
      });
    }
    // A store can fail sooner than busy voters answer, and their acks would still make the write unnecessary.
    const hasFailed = store === "failed" && !mayBeAcked;
    const isFinal = isOver() || hasFailed || (!isOwed && member.closing?.departure !== undefined);
    if (isFinal && !isOwed) new Latch(recorded).open();
    if (isFinal) new Latch(mayExit).open();
    if (isFinal || !isOwed || store === "answered") new Latch(mayLeave).open();
  };

  // A member that has announced its departure sends no more pings.
  if (!hasRuns && !isOver() && member.closing?.departure === undefined && hasStayingMajority(witness)) {
    pingVoters();
    voters = "asked";
    pingedAt = member.context.now;
    clock.after(ACK_WAIT, () => {
      if (voters === "asked") voters = "overdue";
      review();
    });
  }
  return review;
}
