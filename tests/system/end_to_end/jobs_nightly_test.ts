/** A hundred firings among real processes, under kills, deploys, partitions and wall clocks two seconds apart. */

import { assertGreaterOrEqual, assertLess } from "@std/assert";
import * as faults from "./jobs/faults.ts";
import { assertMigrations, assertSchedule } from "./jobs/promises.ts";
import { installService, Service } from "./jobs/service.ts";

const installed = await installService();

const ROUND = [
  faults.killInRun,
  faults.deployAfterRun,
  faults.cutFromPeers,
  faults.deployInRun,
  faults.killAfterRun,
  faults.cutFromAll,
];

/** Whether the job has moved both to a clock that is ahead and to one that is behind. */
function hasCrossedClocks(service) {
  const offsets = faults.startsOf(service).map(({ name }) => service.instances.get(name).offset);
  return new Set(offsets.slice(1).map((offset, index) => Math.sign(offset - offsets[index])).filter(Boolean)).size > 1;
}

for (const [setUp, hasWitness] of [["a witness", true], ["fixed voters and a store", false]]) {
  Deno.test(`with ${setUp}, no firing is missed, overlaps or starts twice without cause`, async () => {
    await using service = new Service(installed, hasWitness);
    const { log } = service;
    await service.open();
    let count = 0;
    while (count < ROUND.length || assertSchedule(log.all()) < 100 || !hasCrossedClocks(service)) {
      assertLess(count, 100, "a hundred faults should move the job between the clocks");
      await ROUND[count++ % ROUND.length](service);
      await faults.nextSuccess(service);
    }
    const due = Date.now();
    await log.until("the schedule has caught up", () => log.all("recorded").some(({ at }) => at >= due));
    const firings = assertSchedule(log.all());
    assertGreaterOrEqual(firings, 100);
    assertMigrations(log.all(), service.release);
    console.log(`${firings} firings, ${faults.startsOf(service).length} starts, ${count} faults`);
  });
}
