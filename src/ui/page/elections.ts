/**
 * The table of named elections. It shows who leads each election and since when, and how many each member leads. A
 * cluster may have thousands of elections, so the table has a filter.
 *
 * @module
 */

import { byId, html, setText } from "./dom.ts";
import type { NamedLead } from "./trace.ts";
import { type Clock, formatTime } from "./words.ts";

/** Maximum rows displayed. */
const ROWS_SHOWN = 100;

/** The table's contents. */
export interface ElectionsShown {
  readonly rows: readonly NamedLead[];
  /** How many elections each member leads, the highest count first. The id "" counts those that wait for a leader. */
  readonly shares: readonly (readonly [id: string, count: number])[];
  /** The number of elections that match the filter. */
  readonly found: number;
}

/**
 * Selects elections whose name or leader id contains `filter`. If `latest` is set, the most recently changed come
 * first.
 */
export function choose(elections: Iterable<NamedLead>, filter: string, latest: boolean): ElectionsShown {
  const all = [...elections];
  const wanted = filter.trim().toLowerCase();
  const found = all.filter(({ name, leader }) =>
    name.toLowerCase().includes(wanted) || (leader ?? "").toLowerCase().includes(wanted)
  );
  found.sort((one, other) =>
    (latest ? other.at - one.at : 0) || one.name.localeCompare(other.name, "en", { numeric: true })
  );
  const counts = new Map<string, number>();
  for (const { leader, isIdle } of all) if (!isIdle) counts.set(leader ?? "", (counts.get(leader ?? "") ?? 0) + 1);
  const shares = [...counts].sort(([one, many], [other, more]) => more - many || one.localeCompare(other, "en"));
  return { rows: found.slice(0, ROWS_SHOWN), shares, found: found.length };
}

/** Sums up who leads how many elections. */
export function sharesInWords(shares: ElectionsShown["shares"]): string {
  return shares.map(([id, count]) => id === "" ? `${count} without a leader` : `${count} led by ${id}`).join(" · ");
}

export class Elections {
  readonly #section = byId("elections");
  readonly #rows = byId("elections-rows");
  readonly #filter = byId<HTMLInputElement>("elections-filter");
  readonly #order = byId<HTMLSelectElement>("elections-order");
  #drawn = "";
  /** A reconnect brings another map, whose count of changes starts again. */
  #drawnFrom: ReadonlyMap<string, NamedLead> | undefined;

  /** Renders the elections if there are any and they have changed. */
  show(elections: ReadonlyMap<string, NamedLead>, changes: number, clock: Clock): void {
    this.#section.hidden = elections.size === 0;
    const wanted = JSON.stringify([changes, this.#filter.value, this.#order.value]);
    if (elections.size === 0 || (wanted === this.#drawn && elections === this.#drawnFrom)) return;
    this.#drawnFrom = elections;
    this.#drawn = wanted;
    const { rows, shares, found } = choose(elections.values(), this.#filter.value, this.#order.value === "latest");
    setText(byId("elections-shares"), sharesInWords(shares));
    setText(byId("elections-found"), found > rows.length ? `${rows.length} of ${found} are shown.` : "");
    this.#rows.replaceChildren(...rows.map(({ name, leader, token, isIdle, isUndated, at }) =>
      html(
        "tr",
        { "data-tone": leader === null && !isIdle ? "bad" : "plain" },
        html("th", { scope: "row" }, name),
        html("td", {}, leader ?? (isIdle ? "no candidate" : "nobody")),
        html("td", { class: "numbers" }, token === null ? "" : String(token)),
        html("td", { class: "numbers" }, isUndated ? "unknown" : html("time", {}, formatTime(at, clock))),
      )
    ));
  }
}
