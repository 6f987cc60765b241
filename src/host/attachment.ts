/**
 * The seam through which this package's own witnesses learn of the member that uses them.
 *
 * @module
 */

import type { Ends } from "../core/input.ts";
import type { Witness } from "./witness.ts";

/** One member's use of a witness. */
export interface Attachment {
  /** The record's key. */
  readonly key: string;
  /** Stands for this member in `Ends`, and in the record's text while it is a voter: 16 random hex digits. */
  readonly place: string;
  /** Identifies the member. Its jobs see the same object. */
  readonly settings?: object;
  /** The longest lease that this member can have, in ms. */
  readonly timeout: number;
  /** Aborts once the member has closed or failed. It will never vote again by then, and has no lease. */
  readonly signal: AbortSignal;
  warn(message: string): void;
  /** Takes what the host has proved about other members. A false proof can cause two leaders. */
  onEnds(ends: Ends): void;
  /** Called once this member's successors can expect a proof of its end. */
  onProvable?(): void;
}

/** The member neither votes nor reads before this resolves. If it rejects, so does `ready`. */
export type Attach = (attachment: Attachment) => Promise<void>;

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const ATTACH = Symbol.for("@polis/democracy/attach");

/** Returns a witness that calls `attach` for each member that uses it. */
export function withAttach(witness: Witness, attach: Attach): Witness {
  return Object.assign(witness, { [ATTACH]: attach });
}

/** Returns what {@linkcode withAttach} gave the witness, if anything. */
export function attachOf(witness: Witness): Attach | undefined {
  return Reflect.get(witness, ATTACH);
}

const SPLIT = Symbol.for("@polis/democracy/split");

/**
 * Marks the error of a witness that knows of members with another record of this cluster. They may lead at any moment,
 * so a member that gets it gives up all leads at once, and stands again after the next answer.
 */
export function asSplit(error: Error): Error {
  return Object.assign(error, { [SPLIT]: true });
}

/** Whether an error, or one of its causes, comes from {@linkcode asSplit}. */
export function isSplit(error: unknown): boolean {
  return error instanceof Error && (SPLIT in error || isSplit(error.cause));
}
