/**
 * Identifies the promise that backs a vote.
 *
 * @module
 */

import type { Boot } from "../message/message.ts";

/** A promise from one process to another. */
export interface PromiseId {
  readonly boot: Boot;
  readonly epoch: number;
}
