/**
 * Handing over all of a member's leads.
 *
 * @module
 */

import { endsWithin } from "../base/within.ts";
import type { ClosedError } from "../errors.ts";
import type { Seat, SeatOwner } from "./seat.ts";

/** Returns the elections whose leads the loop must keep until their work has ended. The default one has no name. */
export function keptBy(seats: readonly Seat[]): string[] {
  return seats.filter(({ work }) => work.isRunning).map(({ election }) => election ?? "");
}

/** What closing needs if there is work to wait for. */
export interface Closing {
  /** Tells the loop to stop standing, and to hand over all other leads. */
  stepDown(keep: readonly string[]): void;
  /** Creates the error that ends the waits for a lead. */
  error(): ClosedError;
}

/** Aborts all work, because the member closes. Returns a promise if the member has to stay until some of it has ended. */
export function quitAll(seats: readonly Seat[], owner: SeatOwner, closing: Closing): Promise<void> | undefined {
  const ending = new Map<Seat, Promise<void>>();
  for (const seat of seats) {
    const ended = seat.quit("closed");
    if (ended !== undefined) ending.set(seat, ended);
  }
  if (ending.size === 0) return undefined;
  closing.stepDown(keptBy([...ending.keys()]));
  const error = closing.error();
  for (const { work } of seats) work.withdraw(error);
  return releaseEach(ending, owner);
}

/** The leave releases all named leads in one message, so they wait for each other, but only for one period. */
async function releaseEach(ending: ReadonlyMap<Seat, Promise<void>>, { period, clock }: SeatOwner): Promise<void> {
  const together = endsWithin(Promise.all(ending.values()), period, clock);
  await Promise.all([...ending].map(async ([seat, ended]) => {
    await ended;
    if (seat.election === undefined || seat.hasSuccessor || !await together) seat.release("closed");
  }));
}
