/**
 * Decides which stored data a run opens. Every change opens each format in its real store, and a full run opens all.
 *
 * @module
 */

import { type Kind, LAST_RELEASE, type Release } from "../../../scripts/release/releases.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";

/** The releases whose fixtures have a format or layout that the last release no longer writes, with its store. */
const FORMER: Readonly<Record<"stores" | "fences", Readonly<Record<string, readonly Kind[]>>>> = {
  stores: {
    // The first records, in the table in `public`, and entries without an origin.
    "0becef5": ["postgres", "local"],
    // The first histories, commands and leases in a record, without the optional fields.
    "608ed1cf": ["postgres"],
    // Leases without an origin.
    "8afcfa6f": ["kubernetes"],
  },
  // The first rows, whose progress is not escaped to ASCII.
  fences: { "0353c7dd": ["postgres", "mysql"] },
};

/** The releases that have introduced the annotations of a Lease, and the state file. */
const FIRST_TOKENS = ["9639f21", "0f30aa5"];

/** Returns the stores in which this run opens a release's data. */
export function openedIn(release: Release, data: "stores" | "fences"): readonly Kind[] {
  return (IS_FULL_RUN || release === LAST_RELEASE ? release[data] : FORMER[data][release.commit]) ?? [];
}

/** Whether this run opens a fixture that ends in this way. All stores hold the same texts, so Postgres stands for most. */
export function opensEnd(kind: Kind, end: string): boolean {
  return IS_FULL_RUN || kind === "postgres" || end === "closed" || (kind === "local" && end === "killed");
}

/** Whether this run opens a release's Leases and its state file. */
export function opensTokens(release: Release): boolean {
  return IS_FULL_RUN || release === LAST_RELEASE || FIRST_TOKENS.includes(release.commit);
}
