/** Holds the times without a leader that the manual gives against the table. */

import { assert, assertEquals, assertLessOrEqual, assertThrows } from "@std/assert";
import { readPages } from "../../doc_pages.ts";
import { cellsIn, figuresOf, roundSeconds, TABLE_FILE } from "./table.ts";

const pages = await readPages();
const cells = cellsIn(await Deno.readTextFile(TABLE_FILE));
const [CHOOSING, README] = ["docs/choosing.md", "README.md"];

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

function rowOf(title) {
  const line = pages.get(CHOOSING).split("\n").find((each) => each.startsWith(`| ${title}`));
  return line.split("|").slice(2, -1).map((cell) => cell.trim());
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
  const [short, long] = filledIn(CHOOSING, "the leader stays for at least …, or … in a settled cluster");
  expectStay(short, UNSETTLED);
  expectStay(long, SETTLED);
  expectTime(filledIn(CHOOSING, "the very first leader** comes after about …")[0], ["A first install"], ["Redis"]);
  const [withRedis] = filledIn(CHOOSING, "nobody leads for up to two minutes, or … with Redis");
  expectTime("up to 120 s", ["The store loses the record"], STORES);
  expectTime(`up to ${withRedis}`, ["The store loses the record"], ["Redis"]);
  expectTime(filledIn(CHOOSING, "Replaced in 2 to … |")[0], MOST_GONE, STORES);
  expectTime(filledIn(CHOOSING, "Free when it expires | Replaced in … |")[0], CRASH, STORES);
  expectStay(filledIn(CHOOSING, "Kept for 10 or … |")[0], SETTLED);
  const [afterSplit] = filledIn(CHOOSING, "are then lost. The others wait for …");
  expectTime(afterSplit, ["A newcomer is cut off, and 1 s later the rest are lost"], STORES);
});

Deno.test("so are the times in the README", () => {
  expectTime(filledIn(README, "| New leader after a crash | … |")[0], CRASH, [...STORES, "fixed"]);
  const [short, long] = filledIn(README, "is down**, the leader stays for at least …, or … in");
  expectStay(short, UNSETTLED);
  expectStay(long, SETTLED);
  filledIn(README, "with a witness can have no leader for [about two minutes]");
  expectTime("120 s", MOST_GONE, STORES);
  expectTime(filledIn(README, "replacing a leader takes …")[0], [...CRASH, ...FREEZE], ["no UDP"]);
});

Deno.test("a wrong time is noticed", () => {
  for (const text of ["0.2 s", "2 s", "Under 0.5 s"]) assertThrows(() => expectTime(text, CRASH, ["abc"]));
});
