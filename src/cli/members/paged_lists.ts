/**
 * Puts together the two lists that a member sends in pages, which may be lost or arrive out of order.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import {
  DEFAULT_ELECTION,
  type ElectionList,
  type ElectionName,
  type ListEntry,
  type ListRequest,
  type Page,
  type Pull,
} from "../../core/message/message.ts";

/** The most pages of peers that one visit asks for. */
const MAX_PULLS = 8;

/** Tracks which part of the members' peers has arrived. Pages list them in the order of their addresses. */
export class PeerPages {
  /** Whether the last page has arrived, and all before it. */
  isComplete = false;
  /** All peers up to this address have arrived. */
  #cursor = "";
  /** The `upTo` of each page that begins beyond the cursor, by its `after`. */
  readonly #early = new Map<string, string>();

  /**
   * Returns the pulls for one visit. Only a page tells where the next begins, and a visit cannot wait for that. So the
   * further pulls begin at addresses that are `known`.
   */
  pulls(known: Iterable<string>): Pull[] {
    const later = [...known].filter((address) => address > this.#cursor).sort();
    return [this.#cursor, ...later].slice(0, MAX_PULLS).map((after) => ({ kind: "pull", after, withMetadata: false }));
  }

  /** Takes a page, and returns whether the cursor has moved on to a further one. */
  take({ after, upTo }: Page): boolean {
    const before = this.#cursor;
    if (after <= before || this.#early.size < MAX_PULLS) this.#early.set(after, upTo);
    for (const start of [...this.#early.keys()].sort()) {
      if (start > this.#cursor) break;
      const end = this.#early.get(start)!;
      this.#early.delete(start);
      if (end === "") this.isComplete = true;
      else if (end > this.#cursor) this.#cursor = end;
    }
    return !this.isComplete && this.#cursor > before;
  }
}

/** The named elections that one member stands in and leads. */
export class ElectionPages {
  readonly entries: Map<ElectionName, ListEntry> = new Map();
  /** The version that has arrived. */
  known = 0;
  readonly #wanted: number;

  /** `wanted` is the version of the list in the member's first greeting. */
  constructor(wanted: number) {
    this.#wanted = wanted;
  }

  get isComplete(): boolean {
    return this.known >= this.#wanted;
  }

  /** Returns the request for what is missing. */
  request(): ListRequest {
    return { kind: "list-request", known: this.known };
  }

  /** Takes a page, and returns whether it was the next. */
  take({ since, through, entries }: ElectionList): boolean {
    if (since > this.known || through <= this.known) return false;
    if (since === 0) this.entries.clear();
    this.known = through;
    for (const entry of entries) {
      const { election, stands, yields, term, isShard } = entry;
      this.entries.delete(election);
      const isEntered = election !== DEFAULT_ELECTION && (stands || yields || term > 0 || isShard === true);
      if (isEntered && this.entries.size < LIMITS.elections) this.entries.set(election, { ...entry });
    }
    return true;
  }
}
