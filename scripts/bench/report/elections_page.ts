/**
 * The figures of `bench --elections`, and the page that draws them.
 *
 * @module
 */

import { median } from "../../harness/statistics.ts";
import { digits } from "./figure.ts";
import { drawChart, escapeText } from "./chart.ts";
import { PAGE_STYLE } from "../scale/report.ts";

/** The metrics measured for each number of elections. */
export const MEASURES = [
  { name: "packets", what: "packets sent", unit: "/s" },
  { name: "bytes", what: "bytes sent", unit: "/s" },
  { name: "cpu", what: "CPU of a process", unit: "ms/s" },
  { name: "rss", what: "RSS of a process", unit: "MiB" },
  { name: "elected", what: "all led from the start", unit: "ms" },
  { name: "fullest", what: "the busiest member relative to the mean", unit: "x" },
  { name: "handedOver", what: "all led again after close()", unit: "ms" },
  { name: "failedOver", what: "all led again after a crash", unit: "ms" },
] as const;

/** The raw values for one number of elections. */
export type ElectionCosts = { readonly elections: number } & Record<typeof MEASURES[number]["name"], readonly number[]>;

/** A page with a table of medians, and a chart for each measure. `about` says what was run. */
export function electionsPage(measured: readonly ElectionCosts[], about: string): string {
  const ticks = measured.map(({ elections }) => elections);
  const rows = MEASURES.map(({ name, what, unit }) =>
    `<tr><th>${what}, ${unit}</th>${measured.map((each) => `<td>${digits(median(each[name]))}</td>`).join("")}</tr>`
  );
  const charts = MEASURES.map(({ name, what, unit }) =>
    drawChart(name, {
      title: what,
      description: `${what}, by the number of elections`,
      x: { label: "named elections", scale: "log", ticks },
      y: { label: unit, scale: "linear" },
      series: [{ name: "median", points: measured.map((each) => [each.elections, median(each[name])]) }],
    })
  );
  return `<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>The cost of many elections</title>
<style>${PAGE_STYLE}</style>
<h1>The cost of many elections</h1>
<p>${escapeText(about)}</p>
<div class="wide"><table>
<thead><tr><th>named elections</th>${ticks.map((count) => `<th>${count}</th>`).join("")}</tr></thead>
<tbody>${rows.join("\n")}</tbody>
</table></div>
${charts.map((chart) => `<figure>${chart}</figure>`).join("\n")}
</html>
`;
}
