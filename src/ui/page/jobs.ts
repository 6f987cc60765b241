/**
 * The table of jobs, with each one's last run and next firing.
 *
 * @module
 */

import type { JobReport } from "./change.ts";
import { byId, type Element, html, setAttribute, setText } from "./dom.ts";
import { formatDuration } from "./layout.ts";

/** The texts of one row. */
export interface JobRow {
  readonly name: string;
  readonly isBad: boolean;
  /** Schedule, last run, runner, duration, outcome and next firing. */
  readonly cells: readonly string[];
}

/** Describes a job at time `at`. */
export function jobRowOf(job: JobReport, at: number): JobRow {
  const { name, pattern, timezone, next, overdueSince, failures, last } = job;
  const firing = overdueSince === null ? dateOf(next) : `overdue by ${wholeSeconds(at - overdueSince)}`;
  return {
    name,
    isBad: overdueSince !== null || failures > 0,
    cells: [
      pattern === null ? "once" : `${pattern} (${timezone ?? "UTC"})`,
      last === null ? "never" : dateOf(last.startedAt),
      last?.runner ?? "",
      durationOf(job, at),
      outcomeOf(job),
      firing,
    ],
  };
}

function durationOf({ last }: JobReport, at: number): string {
  if (last?.outcome === "running") return wholeSeconds(at - last.startedAt);
  return last === null || last.duration === null ? "" : formatDuration(last.duration);
}

function outcomeOf({ last, failures }: JobReport): string {
  if (last === null) return "";
  const attempt = last.attempt > 1 ? `, attempt ${last.attempt}` : "";
  const streak = failures > 1 ? `, ${failures} failures in a row` : "";
  return `${last.outcome}${attempt}${streak}${last.error === null ? "" : `: ${last.error}`}`;
}

/** Formats a duration that is still growing. */
function wholeSeconds(ms: number): string {
  return ms < 60_000 ? `${Math.max(0, Math.floor(ms / 1000))} s` : formatDuration(ms);
}

/** Includes the day, because a firing can be months away. */
function dateOf(at: number | null): string {
  return at === null ? "" : new Date(at).toLocaleString(undefined, { hour12: false });
}

export class Jobs {
  readonly #section = byId("jobs");
  readonly #rows = byId("jobs-rows");
  #drawn: { readonly jobs: readonly JobReport[]; readonly second: number } | undefined;
  /** The rows and their cells. They are kept while their texts change, so that a reader's selection stays. */
  #lines: readonly { readonly row: Element; readonly parts: readonly Element[] }[] = [];

  /** Renders the jobs if there are any, when they change and once a second. */
  show(jobs: readonly JobReport[], at: number): void {
    this.#section.hidden = jobs.length === 0;
    const second = Math.floor(at / 1000);
    if (jobs === this.#drawn?.jobs && second === this.#drawn.second) return;
    this.#drawn = { jobs, second };
    const rows = jobs.map((job) => jobRowOf(job, at));
    if (rows.length !== this.#lines.length) {
      this.#lines = rows.map(({ cells }) => {
        const parts = [html("th", { scope: "row" }), ...cells.map(() => html("td"))];
        return { row: html("tr", {}, ...parts), parts };
      });
      this.#rows.replaceChildren(...this.#lines.map(({ row }) => row));
    }
    for (const [index, { name, isBad, cells }] of rows.entries()) {
      const line = this.#lines[index];
      if (line === undefined) continue;
      setAttribute(line.row, "data-tone", isBad ? "bad" : "plain");
      for (const [place, part] of line.parts.entries()) setText(part, [name, ...cells][place] ?? "");
    }
  }
}
