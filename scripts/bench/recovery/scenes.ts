/**
 * The scenes, each of which is a row of the table.
 *
 * @module
 */

import { isolated, udpClosed } from "../../../support/harness/netns/faults.ts";
import type { Container } from "./container.ts";
import type { StoreKind } from "./contenders.ts";
import type { Ending } from "./instance.ts";
import type { RecoveryRig } from "./recovery_rig.ts";

/** A fault, and what an operator does about it. */
export interface Scene {
  readonly name: string;
  readonly title: string;
  /** The default is both. */
  readonly stores?: readonly StoreKind[];
  /** The most seconds without a leader that this library may take with each store. */
  readonly bounds: Readonly<Partial<Record<StoreKind, number>>>;
  /** How long to wait for a leader afterwards, in ms, if some system would never get one. */
  readonly maxWait?: number;
  /** Whether it waits for the long outage to pass. */
  readonly isLong?: boolean;
  /** Calls `stage.count()` at the fault. The caller then waits for a steady leader. */
  play(stage: RecoveryRig): Promise<void>;
}

/** An end that the survivors notice, or that the machine proves. */
const PROMPT = { postgres: 3.5, redis: 3.5 };
const SHORT_OUTAGE = { postgres: 20, redis: 20 };

/** In ms. */
const STORE_AWAY = 30_000;
/** How long both halves of a blue/green deployment run, in ms. */
const BOTH_HALVES = 10_000;
/** How often a bad release starts, how long it runs and how long it stays down, in ms. */
const CRASH_LOOP = { starts: 5, up: 4000, down: 2000 };

function restart(init: Container["init"], how: Ending): Scene["play"] {
  return async (stage) => {
    const containers = await stage.containers({ size: 1, init });
    await stage.found(containers);
    stage.count();
    await stage.end(how);
    await stage.start(containers);
  };
}

async function downAndUp(stage: RecoveryRig): Promise<void> {
  const plan = { machine: stage.machine(), init: "shell" } as const;
  await stage.found(await stage.containers(plan));
  stage.count();
  await stage.end("stop");
  await stage.start(await stage.containers(plan));
}

async function reboot(stage: RecoveryRig): Promise<void> {
  const containers = await stage.containers({ machine: stage.machine() });
  await stage.found(containers);
  stage.count();
  await stage.end("kill");
  const machine = stage.machine();
  await stage.start(containers.map((container) => ({ ...container, machine })));
}

/** Returns new containers on the machines of these. */
async function replace(stage: RecoveryRig, containers: readonly Container[]): Promise<Container[]> {
  const made: Container[] = [];
  for (const { machine } of containers) made.push(...await stage.containers({ size: 1, machine }));
  return made;
}

async function rollback(stage: RecoveryRig): Promise<void> {
  const good = await stage.containers();
  await stage.found(good);
  await stage.end("stop");
  const bad = await replace(stage, good);
  for (let starts = 0; starts < CRASH_LOOP.starts; starts++) {
    await stage.start(bad);
    await stage.wait(CRASH_LOOP.up);
    await stage.end("throw");
    await stage.wait(CRASH_LOOP.down);
  }
  stage.count();
  await stage.start(await replace(stage, bad));
}

async function blueGreen(stage: RecoveryRig): Promise<void> {
  await stage.found(await stage.containers());
  const blue = stage.running;
  stage.count();
  await stage.start(await stage.containers());
  await stage.wait(BOTH_HALVES);
  await stage.end("kill", blue);
}

async function firstStart(stage: RecoveryRig): Promise<void> {
  stage.count();
  await stage.start(await stage.containers());
}

async function emptyRestart(stage: RecoveryRig): Promise<void> {
  const { store } = stage;
  await stage.found(await stage.containers());
  stage.count();
  await store.stop();
  for (const { name } of [...Deno.readDirSync(store.folder)]) {
    if (name !== "redis.conf") await Deno.remove(`${store.folder}/${name}`, { recursive: true });
  }
  await store.start();
  // The leader outlasts its record for a while, so the gap comes late.
  await stage.settle();
}

async function crashWithoutUdp(stage: RecoveryRig): Promise<void> {
  await stage.network.impose(...udpClosed());
  const leader = await stage.found(await stage.containers());
  stage.count();
  await leader.end("kill");
}

async function hostVanishes(stage: RecoveryRig): Promise<void> {
  const leader = await stage.found(await stage.containers());
  stage.count();
  // The cut comes first, so that the store never learns that the connections have closed.
  await stage.network.impose(...isolated(leader.container.name));
  await leader.end("kill");
}

async function takeStoreAway(stage: RecoveryRig): Promise<void> {
  stage.count();
  await stage.store.stop();
  await stage.wait(STORE_AWAY);
  await stage.store.start();
}

async function awayWhenSettled(stage: RecoveryRig): Promise<void> {
  await stage.found(await stage.containers());
  await stage.settle();
  await takeStoreAway(stage);
}

async function awayOnOneMachine(stage: RecoveryRig): Promise<void> {
  await stage.found(await stage.containers({ machine: stage.machine() }));
  await takeStoreAway(stage);
}

async function killedWhenSettled(stage: RecoveryRig): Promise<void> {
  const containers = await stage.containers();
  await stage.found(containers);
  await stage.settle();
  stage.count();
  await stage.end("kill");
  await stage.start(await replace(stage, containers));
}

/** All scenes, in table order. */
export const SCENES: readonly Scene[] = [
  { name: "nodemon", title: "A restart by nodemon", bounds: PROMPT, play: restart("none", "nodemon") },
  { name: "throw", title: "An uncaught error", bounds: PROMPT, play: restart("none", "throw") },
  { name: "exit", title: "`process.exit`", bounds: PROMPT, play: restart("none", "exit") },
  { name: "container", title: "A container is killed and restarts", bounds: PROMPT, play: restart("member", "kill") },
  { name: "compose", title: "`compose down` and `up`, without SIGTERM", bounds: SHORT_OUTAGE, play: downAndUp },
  { name: "reboot", title: "A reboot", bounds: SHORT_OUTAGE, play: reboot },
  { name: "rollback", title: "A crash loop, then a rollback", bounds: SHORT_OUTAGE, play: rollback },
  { name: "blue-green", title: "Blue/green whose old half is killed", bounds: SHORT_OUTAGE, play: blueGreen },
  { name: "first-start", title: "The first start", bounds: SHORT_OUTAGE, play: firstStart },
  {
    name: "redis-empty",
    title: "Redis restarts empty",
    stores: ["redis"],
    bounds: SHORT_OUTAGE,
    isLong: true,
    play: emptyRestart,
  },
  { name: "no-udp", title: "A crash where UDP is closed", bounds: SHORT_OUTAGE, play: crashWithoutUdp },
  { name: "host", title: "The leader's host vanishes", bounds: PROMPT, maxWait: 60_000, play: hostVanishes },
  {
    name: "away-settled",
    title: "The store is away for 30 s, under a settled fleet",
    bounds: { postgres: 1 },
    isLong: true,
    play: awayWhenSettled,
  },
  { name: "away-short", title: "The store is away for 30 s, under one machine", bounds: {}, play: awayOnOneMachine },
  {
    name: "kill-settled",
    title: "A settled fleet is killed at once",
    bounds: {},
    isLong: true,
    play: killedWhenSettled,
  },
];
