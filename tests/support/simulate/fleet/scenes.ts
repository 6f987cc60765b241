/**
 * What happens to a Deployment with a witness, and how long it may then be without a leader. Times are in ms.
 *
 * @module
 */

import { DEFAULTS } from "../../../../src/base/limits.ts";
import type { Deployment } from "./deployment.ts";

const { timeout: TIMEOUT, outage: OUTAGE, shortOutage: SHORT_OUTAGE, drift: DRIFT } = DEFAULTS;
/** How long the orchestrator takes to start a container or a pod again. */
const RESTART = 3000;
/** How long both halves of a blue/green deployment run. */
const GRACE = 5000;
/** How long the witness is away. */
const AWAY = 60_000;

/** One row of the table. */
export interface FleetScene {
  readonly name: string;
  /** The pods at first, and the machines that the scene needs. */
  readonly size: number;
  readonly machines: number;
  /** Whether the pods have run for long enough to get the long outage. */
  readonly isSettled?: boolean;
  readonly play: (deployment: Deployment) => void;
  /** The longest time without a leader at the median, in any run, and for each leader that is closed. */
  readonly bounds: { readonly median?: number; readonly worst?: number; readonly perLeader?: number };
}

const HANDED_OVER = { perLeader: TIMEOUT / 2 };

function scale(deployment: Deployment, sizes: readonly number[]): void {
  for (const size of sizes) {
    const more = size - deployment.fleet.pods.length;
    if (more > 0) deployment.add(more);
    else deployment.close(deployment.some(-more));
    deployment.settle();
  }
}

/** Closes an old pod as soon as a new one is ready, and starts the next without waiting for its end. */
function rollOut(deployment: Deployment): void {
  for (const old of deployment.some(Infinity)) {
    const [pod] = deployment.add(1);
    deployment.until(() => deployment.isReady(pod!));
    deployment.close([old]);
  }
}

function recreate(deployment: Deployment): void {
  const { pods } = deployment.fleet;
  deployment.close(pods);
  deployment.until(() => deployment.fleet.pods.length === 0);
  deployment.measure();
  deployment.add(pods.length);
}

function restartAll(deployment: Deployment): void {
  const { world, fleet: { pods } } = deployment;
  for (const pod of pods) world.crash(pod);
  deployment.run(RESTART);
  deployment.measure();
  for (const pod of pods) world.start(pod);
}

function loseNode(deployment: Deployment): void {
  deployment.world.crash(deployment.leader!);
  deployment.run(RESTART);
  deployment.measure();
  deployment.add(1);
}

/** The pods that are cut off run on. Without force they stay listed. */
function deleteTwo(deployment: Deployment, byForce: boolean): void {
  const pods = deployment.some(2);
  deployment.cutOff(pods);
  deployment.run(RESTART);
  for (const pod of byForce ? pods : []) deployment.fleet.delist(pod);
  deployment.add(2);
  deployment.run(OUTAGE);
}

function loseWitness(deployment: Deployment, midway: () => void = () => {}): void {
  const { machines, register } = deployment.world;
  for (const { index } of machines) register!.offline.add(index);
  deployment.run(AWAY / 2);
  midway();
  deployment.run(AWAY / 2);
  register!.heal();
}

function blueGreen(deployment: Deployment): void {
  const blue = deployment.some(Infinity);
  deployment.add(blue.length);
  deployment.run(GRACE);
  for (const pod of blue) deployment.fleet.kill(pod);
}

function deleteRecord(deployment: Deployment): void {
  deployment.world.register!.erase();
  deployment.add(1);
  deployment.run(OUTAGE);
}

function row(name: string, size: number, bounds: FleetScene["bounds"], play: FleetScene["play"]): FleetScene {
  return { name, size, machines: 2 * size, bounds, play };
}

function settled(...[name, ...rest]: Parameters<typeof row>): FleetScene {
  return { ...row(`${name}, settled`, ...rest), isSettled: true };
}

/** The rows of the table. */
export const FLEET_SCENES: readonly FleetScene[] = [
  { ...row("Scale 1, 12, 2, 5, 1", 1, HANDED_OVER, (it) => scale(it, [12, 2, 5, 1])), machines: 12 },
  ...[1, 2, 3].map((size) => row(`Rolling update of ${size}`, size, HANDED_OVER, rollOut)),
  ...[1, 3].map((size) => row(`Recreate ${size}, from the new start`, size, { worst: 3 * TIMEOUT }, recreate)),
  row(
    "Of 2, the follower dies",
    2,
    { median: 0 },
    (it) => it.world.crash(it.fleet.pods.find((pod) => pod !== it.leader)!),
  ),
  row("Of 2, the leader dies", 2, { median: 1.5 * TIMEOUT }, (it) => it.world.crash(it.leader!)),
  row("Of 2, the leader is cut off", 2, { median: 1.5 * TIMEOUT }, (it) => it.cutOff([it.leader!])),
  ...[1, 2, 3].map((size) => row(`Kill all of ${size}, from their restart`, size, { worst: 4 * TIMEOUT }, restartAll)),
  row("Lose the node of 1, from the replacement", 1, { worst: 20_000 }, loseNode),
  // The survivor needs a few timeouts to notice, and to be elected afterwards.
  row("Cut off and delete 2 of 3", 3, { worst: SHORT_OUTAGE + 3 * TIMEOUT }, (it) => deleteTwo(it, false)),
  settled("The same", 3, { worst: OUTAGE + 3 * TIMEOUT }, (it) => deleteTwo(it, false)),
  settled("The same by force", 3, { worst: OUTAGE + 3 * TIMEOUT }, (it) => deleteTwo(it, true)),
  settled("The witness of 3 is away for 60 s", 3, { worst: 0 }, loseWitness),
  settled(
    "The same, and the leader dies",
    3,
    { median: TIMEOUT, worst: TIMEOUT + DEFAULTS.interval },
    (it) => loseWitness(it, () => it.world.crash(it.leader!)),
  ),
  settled("Replace 3 by blue/green, and kill the old ones", 3, { worst: SHORT_OUTAGE + 3 * TIMEOUT }, blueGreen),
  // The last read may be a sixth of an outage old, leases end early by the drift, and a blank stands for an outage.
  settled(
    "Delete the record of 3 while a pod starts",
    3,
    { worst: OUTAGE * (1 / 6 + DRIFT) + 2 * TIMEOUT },
    deleteRecord,
  ),
];
