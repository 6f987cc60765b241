/** Rounds the costs of the events, and writes and reads the text of the table. */

import { table } from "../../../support/harness/table.ts";
import { EVENTS } from "./events.ts";
import { PARTS } from "./placements.ts";

export const TABLE_FILE = new URL("./table.txt", import.meta.url);

/** The steps lie where the results gather, so that another seed seldom moves a result to the next one. */
const SECONDS = [0.05, 0.2, 1, 2.5, 5, 10, 16, 25, 30, 40, 50, 60, 75, 95, 110, 120, 135, 150, 170, 180, 210, 300];
const LEASES = [0, 3, 10, 30, 100, 1000];

/** Room for the usual cells, so that a change of one leaves the other lines alone. */
const CELL_WIDTH = 9;

const HEAD = `\
What ordinary events cost, in virtual time and at the default options. To rewrite this file, run
UPDATE_TRANSCRIPTS=1 deno task test --full tests/protocol/events/table_slow_test.ts

A cell is A/B/C. Zeros at its end are left out, and "-" means that the event does not apply.
  A  seconds without a leader in the default election
  B  seconds without a ready member
  C  leases that healthy members lost, at most; those that one member loses together count once
Each figure is the worst of three seeds, or of two from five replicas on, rounded to one of a few steps.
Time in which no replica runs does not count.

Each letter of a column is the machine of one replica: "aab" is three replicas on two machines.
  ab|c      abc, where discovery tells that a and b are in one zone; free machines are in another
  ten       two replicas on each of five machines
  young     aab in Kubernetes, within half a minute of its start; the other clusters have run for two minutes
  shards    aab in Kubernetes, with six shards
  Postgres  abc, which stands for every store but Redis
  no UDP    the same, where no datagram arrives
  Redis     abc
  own       aa with six shards, on a witness of the application's own
  local     aaa with local()
  fixed     abc with fixed voters
The platform restarts a process after 3 s, and replaces a lost one on another machine after 30 s.`;

/** Returns the step that is nearest in proportion. Only zero is rounded to zero. */
export function roundSeconds(seconds) {
  const distance = (step) => Math.abs(Math.log(seconds / step));
  return seconds === 0 ? 0 : SECONDS.reduce((best, step) => distance(step) < distance(best) ? step : best);
}

/** Returns the cell for the results of several runs. */
export function cellOf(runs) {
  const worst = (field) => Math.max(...runs.map((run) => run[field]));
  const seconds = ["leaderless", "unready"].map((field) => roundSeconds(worst(field) / 1000));
  return [...seconds, LEASES.find((step) => step >= worst("lost"))].join("/").replace(/(\/0)+$/, "");
}

/** Returns the three figures of a cell. */
export function figuresOf(cell) {
  const [leaderless, unready = 0, lost = 0] = cell.split("/").map(Number);
  return { leaderless, unready, lost };
}

/** Returns the text of the file, for cells as {@linkcode cellsIn} returns them. */
export function formatTable(cells) {
  const parts = Object.entries(PARTS).map(([title, placements]) => {
    const lineOf = ({ name }) => [name, ...placements.map((each) => cells.get(`${name}, ${each.name}`) ?? "-")];
    const lines = EVENTS.map(lineOf).filter(([, ...row]) => row.some((cell) => cell !== "-"));
    const head = [title, ...placements.map(({ name }) => name)];
    return table(head, lines.map((line) => line.map((cell) => cell.padEnd(CELL_WIDTH)))).join("\n");
  });
  return `${[HEAD, ...parts].join("\n\n")}\n`;
}

/** Returns the cells of such a text, each under `"EVENT, COLUMN"`. */
export function cellsIn(text) {
  const cells = new Map();
  for (const part of text.trim().split(/\r?\n\r?\n/).filter((each) => each.includes("\n---"))) {
    const [[, ...columns], , ...lines] = part.split(/\r?\n/).map((line) => line.split(/ {2,}/));
    for (const [event, ...row] of lines) row.forEach((cell, index) => cells.set(`${event}, ${columns[index]}`, cell));
  }
  return cells;
}
