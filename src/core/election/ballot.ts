/**
 * A voter's record of one election.
 *
 * A voter may keep 200 bytes and the name for each election. In V8 the map entry takes up to 56, an object 24, a
 * reference 8, and a term or a time 24. So a ballot is one flat object, and all votes of one promise share their holder.
 *
 * @module
 */

import type { Boot } from "../message/message.ts";

/** A process that was granted votes. They stay in force as long as its support of this epoch. */
export interface Holder {
  readonly boot: Boot;
  readonly epoch: number;
}

/** This member's voter state for one election. */
export interface Ballot {
  /** The holder of the latest vote, which may have expired. Undefined once it is released. */
  holder: Holder | undefined;
  /** The term of the holder's vote. */
  term: number;
  /** When that vote first blocked another claim, or when its holder was last reminded of it. */
  contestedAt: number | undefined;
  /** The highest term granted. A new vote needs a higher term unless the candidate is already in office. */
  promisedTerm: number;
  /** The newest released term and its candidate. Claims for it may still be in flight. */
  endedTerm: number;
  endedBy: Boot | undefined;
}

/** Creates a ballot with no promises. */
export function newBallot(): Ballot {
  return { holder: undefined, term: 0, contestedAt: undefined, promisedTerm: 0, endedTerm: 0, endedBy: undefined };
}

/** Whether the latest vote went to this term of the process `boot`. It may have expired since. */
export function isVoteFor(ballot: Ballot, boot: Boot, term: number): boolean {
  return ballot.holder?.boot === boot && ballot.term === term;
}
