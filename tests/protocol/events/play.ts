/** Plays one event on one placement. Times are in ms. */

import { Service } from "./service.ts";

/** How long the replicas have run, unless the cluster is young. */
const AGE = 120_000;
/** The time that replicas need to find each other. */
const MEETING = 2000;
/** The calm time before an event, at least and at most. So the event falls anywhere between two reads of the record. */
const CALM = [5000, 25_000];
/** The time in which a cluster would show late harm, after the event and after it is well again. */
const AFTERMATH = 2000;

/**
 * Returns the ms without a leader and without a ready member, and the lost leases. With `isThorough`, the replicas
 * work through the minutes before the event, which takes several times as long.
 */
export function play(event, placement, seed, { isThorough = false } = {}) {
  const service = new Service(placement, seed);
  const { costs, world } = service;
  if (!event.isInstall) {
    if (placement.isYoung) service.add(placement.machines);
    else if (isThorough) startAndRun(service);
    else startAged(service);
    service.until(() => costs.isWell);
    service.run(service.random.between(...CALM));
    costs.take(world.now);
  }
  try {
    event.play(service);
    service.run(AFTERMATH);
    service.until(() => costs.isWell);
    service.run(AFTERMATH);
  } catch (error) {
    throw new Error(`${event.name}, ${placement.name}, seed ${seed}: ${error.message}`, { cause: error });
  }
  return costs.take(world.now);
}

function startAndRun(service) {
  service.add(service.placement.machines);
  service.run(AGE);
}

/** The replicas age while they are frozen. They get the store only once they have met, or each would begin alone. */
function startAged(service) {
  service.loseStore();
  service.pause(service.add(service.placement.machines), AGE);
  service.run(AGE + MEETING);
  service.heal();
}
