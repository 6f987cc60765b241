import { assertEquals } from "@std/assert";
import { eventsFor } from "./events.ts";
import { PARTS } from "./placements.ts";
import { play } from "./play.ts";
import { cellOf, cellsIn, figuresOf, TABLE_FILE } from "./table.ts";

const SEEDS = [3, 4, 5];
const recorded = cellsIn(await Deno.readTextFile(TABLE_FILE));

/** Seeds differ in where an event falls between two reads, so this only asks that nothing takes twice as long. */
function isMuchWorse(cell, before) {
  const [is, was] = [cell, before].map(figuresOf);
  return ["leaderless", "unready"].some((field) => is[field] > Math.max(2 * was[field], was[field] + 3));
}

for (const placement of Object.values(PARTS).flat()) {
  Deno.test(`the table holds for "${placement.name}" with other seeds, and without the frozen minutes`, () => {
    const worse = eventsFor(placement).flatMap((event) => {
      const cell = cellOf(SEEDS.map((seed) => play(event, placement, seed, { isThorough: true })));
      const before = recorded.get(`${event.name}, ${placement.name}`);
      return isMuchWorse(cell, before) ? `${event.name}: ${cell} instead of ${before}` : [];
    });
    assertEquals(worse, []);
  });
}
