/** When a time without a leader counts as longer than a failover. */

import { assertEquals } from "@std/assert";
import { Vacancy } from "../../src/host/vacancy.ts";

/** Whether it is led at time 0, the times at which a lead begins or ends, and the last time that is still a failover. */
const ROWS = {
  "that has never had a leader": [false, [], 3000],
  "that has a leader": [true, [], Infinity],
  "whose leader from before the entry goes at once": [true, [100], 3100],
  "whose lead has lasted a timeout": [false, [500, 1500], 4500],
  "whose leads end within a timeout": [false, [500, 1499, 2000, 2001], 3000],
  "that has a leader again": [false, [5000], Infinity],
};

for (const [name, [isLedAtFirst, changes, last]] of Object.entries(ROWS)) {
  Deno.test(`the vacancy of an election ${name}`, () => {
    let isLed = isLedAtFirst;
    const vacancy = new Vacancy(1000, isLed, 0);
    for (const at of changes) vacancy.note(isLed = !isLed, at);
    assertEquals([vacancy.outlastsFailover(last), vacancy.outlastsFailover(last + 1)], [false, last !== Infinity]);
  });
}
