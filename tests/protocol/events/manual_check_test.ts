/** Holds the times without a leader that the manual gives against the table. */

import { assert, assertEquals, assertLessOrEqual, assertThrows } from "@std/assert";
import { readPages } from "../../../support/harness/doc_pages.ts";
import { cellsIn, figuresOf, roundSeconds, TABLE_FILE } from "./table.ts";

const pages = await readPages();
const cells = cellsIn(await Deno.readTextFile(TABLE_FILE));
const [CHOOSING, README] = ["docs/start/choosing.md", "README.md"];

/** Columns of the table: those that can have the long outage, those that cannot, and all with a store or Lease. */
const SETTLED = ["ab", "aab", "abc", "aabb", "abcde", "ten", "Postgres"];
const UNSETTLED = ["aaa", "young", "Redis"];
const STORES = [...SETTLED, ...UNSETTLED];

const CRASH = ["The leader crashes"];
const FREEZE = ["The leader freezes for 30 s"];
const MOST_GONE = ["All but one follower freeze for 3 min", "All are lost, and restart elsewhere"];
const IN_PLACE = ["All are killed, and restart in place"];

/** Returns the longest time without a leader in these events and columns, in seconds. */
function worstOf(events, columns) {
  const found = events.flatMap((event) => columns.map((column) => cells.get(`${event}, ${column}`)));
  assert(!found.includes(undefined), `The table lacks a cell of ${events} in ${columns}`);
  return Math.max(...found.filter((cell) => cell !== "-").map((cell) => figuresOf(cell).leaderless));
}

/** A text such as "17 s" must round to the table's figure. One such as "Up to 20 s" must not be below it. */
function expectTime(text, events, columns) {
  const [, bound, seconds] = /^(under |up to )?([\d.]+) s$/i.exec(text);
  const what = `"${text}" for ${events} in ${columns}`;
  if (bound) assertLessOrEqual(worstOf(events, columns), Number(seconds), what);
  else assertEquals(roundSeconds(Number(seconds)), worstOf(events, columns), what);
}

/** The leader stays for that part of the three minutes in which the store is away. */
function expectStay(text, columns) {
  expectTime(`${180 - parseFloat(text)} s`, ["The store is away for 3 min"], columns);
}

/** Returns what stands in a page in the place of each `…` of a phrase. */
function filledIn(page, phrase) {
  const pattern = phrase.split("…").map((part) => part.replace(/[^\w ]/g, "\\$&")).join("((?:[Uu]p to )?[\\d.]+ s)");
  const found = new RegExp(pattern).exec(pages.get(page).replace(/\s+/g, " "));
  assert(found, `${page} no longer says "${phrase}"`);
  return found.slice(1);
}

/** Returns the cells after the title, for the first such row under a heading of choosing.md. */
function rowOf(title, heading = "Time without a leader") {
  const [, section = ""] = pages.get(CHOOSING).split(`# ${heading}\n`);
  const line = section.split("\n").find((each) => each.startsWith(`| ${title}`));
  assert(line, `"${heading}" in ${CHOOSING} should have a row "${title}"`);
  return line.split("|").slice(2, -1).map((cell) => cell.trim());
}

const timesIn = (text) => text.match(/(?:up to )?\d[\d.]* s\b/giu) ?? [];

/** Returns the paragraphs, list items and tables of a page, each on one line. */
const passagesOf = (page) => pages.get(page).split(/\n\n|\n- /u).map((text) => text.replace(/\s+/gu, " "));

/** Returns the last time in the only note of choosing.md that has a time and all of these terms. */
function timeAbout(...terms) {
  const notes = passagesOf(CHOOSING).filter((text) => !text.startsWith("|") && timesIn(text).length > 0)
    .filter((text) => terms.every((term) => text.includes(term)));
  assertEquals(notes.length, 1, `${CHOOSING} should have one note with a time on ${terms.join(" and ")}`);
  return timesIn(notes[0]).at(-1);
}

Deno.test("the times in the table of choosing.md are those of the ordinary events", () => {
  const columns = [["local"], STORES, ["no UDP"], ["fixed"]];
  const expectRow = (title, events) => rowOf(title).forEach((text, at) => expectTime(text, events, columns[at]));
  expectRow("The leader closes", ["The leader closes", "A rolling deploy"]);
  expectRow("The leader crashes", CRASH);
  expectRow("The leader's process freezes", FREEZE);
  expectRow("All are killed", IN_PLACE);
  const [local, store, withoutUdp] = rowOf("Most voters freeze");
  const [short, long] = store.match(/[\d.]+ s/g);
  expectTime(local, MOST_GONE, ["local"]);
  expectTime(short, MOST_GONE, UNSETTLED);
  expectTime(long, MOST_GONE, SETTLED);
  expectTime(withoutUdp, MOST_GONE, ["no UDP"]);
});

Deno.test("so are the times in its notes", () => {
  expectTime(timeAbout("Redis", "first"), ["A first install"], ["Redis"]);
  expectTime("up to 120 s", ["The store loses the record"], STORES);
  expectTime(`up to ${parseFloat(timeAbout("Redis", "record"))} s`, ["The store loses the record"], ["Redis"]);
});

Deno.test("so are the times of the other waits for missing voters", () => {
  const [afterMachine] = filledIn("docs/setups/stores.md", "losing a machine can leave it without a leader for …");
  expectTime(afterMachine, ["Machine a is lost"], ["young"]);
  const [afterPartition] = filledIn(CHOOSING, "After a network partition, it can last …");
  expectTime(afterPartition, ["A newcomer is cut off, and 1 s later the rest are lost"], STORES);
});

Deno.test("so are the times in its comparison with locks", () => {
  const timesOf = (title) => timesIn(rowOf(title, "When a lock is better").at(-1));
  expectTime(timesOf("The leader crashes").at(-1), CRASH, STORES);
  expectTime(timesOf("Its machine fails").at(-1), CRASH, STORES);
  expectTime(timesOf("All replicas are killed").at(-1), MOST_GONE, STORES);
  // The cell may link to the figure instead.
  for (const time of timesOf("The store is down").slice(-1)) expectStay(time, SETTLED);
});

Deno.test("the manual says how long the leader stays without its store, before and after the cluster settles", () => {
  const worst = [UNSETTLED, SETTLED].map((columns) => worstOf(["The store is away for 3 min"], columns));
  const fits = (time, kind) => roundSeconds(180 - parseFloat(time)) === worst[kind];
  const hasBoth = (times) => times.slice(1).some((long, at) => fits(times[at], 0) && fits(long, 1));
  assert(
    [CHOOSING, "docs/setups/stores.md"].flatMap(passagesOf).map(timesIn).some(hasBoth),
    `choosing.md or stores.md should give about ${180 - worst[0]} s, and then about ${180 - worst[1]} s`,
  );
});

Deno.test("so are the times in the README", () => {
  expectTime(filledIn(README, "| New leader after a crash | … |")[0], CRASH, [...STORES, "fixed"]);
  const [short, long] = filledIn(README, "is down**, the leader stays for at least …, or … in");
  expectStay(short, UNSETTLED);
  expectStay(long, SETTLED);
  expectTime("120 s", MOST_GONE, STORES);
  expectTime(filledIn(README, "replacing a leader takes …")[0], [...CRASH, ...FREEZE], ["no UDP"]);
});

Deno.test("a wrong time is noticed", () => {
  for (const text of ["0.2 s", "2 s", "Under 0.5 s"]) assertThrows(() => expectTime(text, CRASH, ["abc"]));
});
