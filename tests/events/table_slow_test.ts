import { assertEquals } from "@std/assert";
import { play } from "./play.ts";
import { cellOf, cellsIn, formatTable, TABLE_FILE } from "./table.ts";

/** Large clusters take most of the time. */
const seedsOf = ({ machines }) => machines.length < 5 ? [0, 1, 2] : [0, 1];

Deno.test("each ordinary event costs what the table says", async () => {
  const actual = formatTable((event, placement) =>
    cellOf(seedsOf(placement).map((seed) => play(event, placement, seed)))
  );
  if (Deno.env.get("UPDATE_TRANSCRIPTS") === "1") await Deno.writeTextFile(TABLE_FILE, actual);
  const expected = await Deno.readTextFile(TABLE_FILE);
  const recorded = cellsIn(expected);
  const changes = [...cellsIn(actual)].filter(([name, cell]) => cell !== recorded.get(name));
  assertEquals(
    changes.map(([name, cell]) => `${name}: ${cell} instead of ${recorded.get(name)}`),
    [],
    "If that is the price that you intend, rewrite tests/events/table.txt as its first lines say",
  );
  assertEquals(actual, expected);
});
