/** A job of 20 s whose runner is paused for 2 s in every 6 s, in virtual time. */

import { sleep } from "../../src/base/waits.ts";
import { clusterOf, today } from "../protocol/virtual_cluster.ts";
import { collecting } from "../../support/harness/logged.ts";
import { mapStore } from "../../support/harness/map_store.ts";

export const DECLARE = {
  runOnce: ({ runOnce }, member, work, options) => runOnce(member, "a", work, options).catch(() => {}),
  schedule: ({ schedule }, member, work, options) => schedule(member, "a", "5 0 * * * *", work, options),
};

/** The first member has the job from the start, and the others once its third run has begun. */
export async function pausedJob(declare) {
  await using cluster = clusterOf();
  const [runs, warnings, store] = [[], [], mapStore()];
  const work = async ({ signal }) => {
    const index = runs.push("running") - 1;
    if (index === 2) [1, 2].forEach(enter);
    await sleep(20_000, signal, cluster.clock);
    runs[index] = signal.aborted ? "lost" : "succeeded";
  };
  const members = [0, 1, 2].map((index) => cluster.join(today, index, { logger: collecting(warnings) }));
  const enter = (index) => declare(today, members[index], work, { store });
  await cluster.advance(3000);
  enter(0);
  for (let round = 0; round < 15; round++) {
    await cluster.advance(4000);
    await cluster.pause([members[0]], 2000);
  }
  return { runs, warnings };
}
