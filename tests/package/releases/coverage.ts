/**
 * Decides which stored data every change opens, and which only the nightly tests do.
 *
 * @module
 */

import { type Kind, LAST_RELEASE, type Release } from "../../../scripts/release/releases.ts";

export type Group = "slow" | "nightly";

/** A layout that a later release has changed, in a store other than Postgres. */
const FORMER_LAYOUTS: Readonly<Record<"stores" | "fences", Readonly<Record<string, readonly Kind[]>>>> = {
  // Their entries and Leases have no origin.
  stores: { "0becef5": ["local"], "8afcfa6f": ["kubernetes"] },
  // Its progress is not escaped to ASCII.
  fences: { "0353c7dd": ["mysql"] },
};

/** Returns where a group opens a release's data. All stores hold the same texts, so Postgres stands for the others. */
export function openedIn(group: Group, release: Release, data: "stores" | "fences"): Kind[] {
  const always = ["postgres", ...FORMER_LAYOUTS[data][release.commit] ?? []];
  return (release[data] ?? []).filter((kind) =>
    (release === LAST_RELEASE || always.includes(kind)) === (group === "slow")
  );
}
