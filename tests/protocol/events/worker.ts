/** Measures the part of the table that this worker is named after, and posts its cells. */

import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { eventsFor } from "./events.ts";
import { ON_EVERY_CHANGE, PARTS } from "./placements.ts";
import { play } from "./play.ts";
import { cellOf } from "./table.ts";

/** Large clusters take most of the time. */
const seedsOf = ({ machines }) => machines.length < 5 ? [0, 1, 2] : [0, 1];

function cellsOf(placement) {
  return eventsFor(placement).map((event) => {
    const runs = seedsOf(placement).map((seed) => play(event, placement, seed));
    return [`${event.name}, ${placement.name}`, cellOf(runs)];
  });
}

self.postMessage(PARTS[self.name].filter(({ name }) => IS_FULL_RUN || ON_EVERY_CHANGE.includes(name)).flatMap(cellsOf));
