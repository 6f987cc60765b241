/**
 * One seed with jobs, from the first start to the last check.
 *
 * @module
 */

import type { Outcome } from "../run_seed.ts";
import { Random } from "../world/random.ts";
import type { Spectator } from "../world/spectator.ts";
import { checkAccounts } from "./accounts.ts";
import { checkCompletion } from "./completion.ts";
import { withEntropyOf } from "../../harness/entropy.ts";
import { checkCancels, checkGivenUp } from "./endings.ts";
import { Faults } from "./faults.ts";
import { History } from "./history.ts";
import { Members } from "./members.ts";
import { Operator } from "./operator.ts";
import { jobPlanOf, SECOND } from "./plan.ts";
import { checkNoneMissed, checkNoStarving, checkNoWait, hasRecovered } from "./progress.ts";
import { Safety } from "./safety.ts";
import { Scene } from "./scene.ts";
import { Store } from "./store.ts";

/** The time between two looks at the leases. */
const LOOK = 100;
/** The checks end a seed long before this. */
const MAX_RUN_TIME = 3600 * SECOND;

/** Runs a seed. A violation is returned as an outcome, not thrown. Await it before the next one. */
export function runJobSeed(seed: number, spectator?: Spectator): Promise<Outcome> {
  return withEntropyOf(new Random(seed ^ 0xb007), () => play(new Scene(jobPlanOf(seed), spectator)));
}

async function play(scene: Scene): Promise<Outcome> {
  const { plan, network } = scene;
  const history = new History();
  const safety = new Safety(scene, history);
  const store = new Store(scene, history);
  const members = new Members(scene, store, history, safety);
  const faults = new Faults(scene, members, store, history);
  const operator = new Operator(scene, members, history);
  const watch = async (): Promise<void> => {
    for (let looks = 1; !scene.isOver; looks++) {
      await scene.sleep(LOOK);
      safety.look();
      if (looks % (SECOND / LOOK) !== 0) continue;
      checkNoWait(scene, history, members.up());
      checkNoStarving(scene, history);
      if (!scene.isPeaceful || !hasRecovered(scene, history, members.up()) || !faults.areOver) continue;
      if (!operator.isDone) continue;
      checkAccounts(scene, history);
      checkCompletion(scene, history);
      checkCancels(scene, history);
      checkGivenUp(scene, history);
      checkNoneMissed(scene, history);
      await operator.repair();
      scene.isOver = true;
    }
  };
  for (let slot = 0; slot < plan.size; slot++) members.start(slot);
  void faults.unleash();
  void operator.work();
  void watch();
  let steps = 0;
  await network.until(() => (steps++, scene.isOver), { within: MAX_RUN_TIME });
  const { now: simulated, failure, counts: { elected = 0, ...counts } } = scene;
  // A close would wait for work that never ends now.
  await Promise.all([...members.running].map((member) => members.crash(member)));
  return {
    seed: plan.seed,
    failure: failure && { check: failure.check, text: failure.message },
    simulated,
    steps,
    elections: elected,
    handovers: 0,
    forgotten: 0,
    worst: 0,
    faults: counts,
  };
}
