/**
 * Opens the table of `fence` as a release left it. The table is read and filled without the package.
 *
 * @module
 */

import { ok } from "node:assert";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { readFixture, writeFixture } from "./fixtures.ts";
import { type Project, runIn, type Visitors } from "./projects.ts";
import { type Kind, RELEASES } from "../../../scripts/release/releases.ts";
import { columnsOf, query, type Store, type Stores } from "./stores.ts";

const WORK = ["leader", "named", "once", "scheduled", "triggered"];
const MINUTE = 60_000;

interface Fixture {
  readonly wall: number;
  /** The records of the jobs, in the middle of their runs. */
  readonly records: object;
  readonly creation: string;
  readonly rows: string[][];
}

export function fenceFixtureOf(kind: Kind): string {
  return `fence/${kind}.json`;
}

function tableIn(kind: Kind): string {
  return kind === "postgres" ? "_democracy.democracy_fence" : "democracy_fence";
}

async function run({ address: { kind, url } }: Store, text: string, values: string[] = []): Promise<string[][]> {
  if (kind === "postgres") return await query(String(url), text, values);
  const client = await (await import("npm:mysql2@3/promise")).createConnection({ uri: url, rowsAsArray: true });
  const [rows] = await client.query(text.replaceAll(/\$\d/gu, "?"), values).finally(() => client.end());
  return Array.from(rows, (row) => row.map(String));
}

/** Whether a leader of this release names its progress. Up to 0.16.0, `fence` refuses that option. */
function hasNames(commit: string): boolean {
  return RELEASES.findIndex((each) => each.commit === commit) > RELEASES.findIndex((each) => each.version === "0.16.0");
}

async function visit(project: Project, { address }: Store, settings: object) {
  const result = await runIn(project, ["fenced.mjs", JSON.stringify({ store: address, ...settings })]);
  ok(result.ok, `the member does not finish its work: ${result.stderr}`);
  return JSON.parse(result.stdout);
}

/** Has the release write a fixture. */
export async function writeFenceRows(commit: string, kind: Kind, release: Project, stores: Stores): Promise<void> {
  await using store = await stores.open(kind);
  const [table, wall] = [tableIn(kind), Date.now()];
  if (kind === "mysql") await run(store, await docBlock("sql", `CREATE TABLE ${table}`));
  const { records } = await visit(release, store, { wall, progress: "früher", hasNames: hasNames(commit) });
  const creation = kind === "mysql"
    ? (await run(store, `SHOW CREATE TABLE ${table}`))[0]![1]
    : `CREATE SCHEMA _democracy; CREATE TABLE ${table} (${await columnsOf(String(store.address.url), table)})`;
  const rows = await run(store, `SELECT * FROM ${table} ORDER BY election`);
  writeFixture(commit, fenceFixtureOf(kind), { wall, records, creation, rows });
}

/** Returns where one version loses the progress of the other, or commits after it with an earlier token. */
export async function fenceBreaks(
  commit: string,
  kind: Kind,
  stores: Stores,
  visitors: Visitors,
): Promise<string[]> {
  const { wall, records, creation, rows } = readFixture<Fixture>(commit, fenceFixtureOf(kind));
  await using store = await stores.open(kind);
  await run(store, creation);
  for (const row of rows) {
    await run(store, `INSERT INTO ${tableIn(kind)} VALUES (${row.map((_, index) => `$${index + 1}`)})`, row);
  }
  const breaks: string[] = [];
  // Tokens follow the clock.
  const visits = [["today", -2, "refused"], ["today", 4, "früher"], ["release", 2, "refused"], ["release", 6, "today"]];
  for (const [who, minutes, expected] of visits.filter(([who]) => visitors[who] !== undefined)) {
    const settings = { wall: wall + minutes * MINUTE, progress: who, ...expected !== "refused" && { records } };
    const { found } = await visit(visitors[who], store, { ...settings, hasNames: who === "today" || hasNames(commit) });
    for (const name of WORK) {
      if (found[name] !== expected) breaks.push(`${who}, ${name}: found ${found[name]}, and not ${expected}`);
    }
  }
  return breaks;
}
