/**
 * What happens to a fleet while it has pods of both systems. Each scene waits for the side whose turn it is, so none
 * passes because nobody leads.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import { eventually, type Fleet } from "../../../support/kubernetes/pods/fleet.ts";
import type { LockResource } from "../../../support/kubernetes/pods/programs.ts";
import type { Template } from "../../../support/kubernetes/pods/templates.ts";

/** An empty fleet, and its two releases. */
export interface Stage {
  readonly fleet: Fleet;
  readonly old: Template;
  readonly ours: Template;
}

/** One step of the test. */
export interface Scene {
  readonly name: string;
  readonly resource: LockResource;
  /** With this, a client-go that is cut off works on while it tries to release. */
  readonly releaseOnCancel?: boolean;
  /** A fault in application.mjs, which must cause an overlap. */
  readonly planted?: string;
  /** Settings of the manifests. */
  readonly settings?: { readonly outage: number };
  play(stage: Stage): Promise<void>;
}

/** Longer than either side waits for a lock that is not renewed, in ms. */
const CONTEST = 30_000;
/** What a settled cluster has by default. */
const LONG_OUTAGE = { outage: 120_000 };

function doing(fleet: Fleet, template: Template, what: string): boolean {
  return fleet.pods.some((pod) => pod.template === template && pod.does(what));
}

function oldLeads({ fleet, old }: Stage): Promise<void> {
  return eventually("an old pod leads", () => doing(fleet, old, "lead"));
}

async function oursWork({ fleet, ours }: Stage): Promise<void> {
  for (const what of ["lead", "shard-0", "shard-1", "job"]) {
    await eventually(`a new pod has the ${what}`, () => doing(fleet, ours, what));
  }
}

async function add(fleet: Fleet, template: Template, count: number): Promise<void> {
  for (let added = 0; added < count; added++) await fleet.addReady(template);
}

async function killAll(fleet: Fleet, template: Template): Promise<void> {
  await Promise.all(fleet.pods.filter((pod) => pod.template === template).map((pod) => fleet.delete(pod, 0)));
}

async function inAndBack(stage: Stage, size: number): Promise<void> {
  const { fleet, old, ours } = stage;
  await add(fleet, old, size);
  await oldLeads(stage);
  await fleet.rollOut(ours);
  await oursWork(stage);
  await fleet.rollOut(old);
  await oldLeads(stage);
}

async function kills(stage: Stage): Promise<void> {
  const { fleet, old, ours } = stage;
  await add(fleet, old, 1);
  await oldLeads(stage);
  await add(fleet, ours, 3);
  await sleep(CONTEST);
  await killAll(fleet, old);
  await oursWork(stage);
  await add(fleet, old, 2);
  await fleet.delete(await fleet.leader(), 0);
  (await fleet.leader()).crash();
  await sleep(CONTEST);
  await killAll(fleet, ours);
  await oldLeads(stage);
}

async function cuts(stage: Stage): Promise<void> {
  const { fleet, old, ours } = stage;
  await add(fleet, ours, 3);
  await oursWork(stage);
  await add(fleet, old, 1);
  await sleep(CONTEST);
  ours.link.divert(undefined);
  await oldLeads(stage);
  ours.link.divert(fleet.plane.port);
  await sleep(CONTEST);
  old.link.divert(undefined);
  await oursWork(stage);
  old.link.divert(fleet.plane.port);
  await fleet.dropUdp();
  await sleep(CONTEST);
}

/** All scenes. */
export const SCENES: readonly Scene[] = [
  ...(["leases", "endpoints"] as const).flatMap((resource): Scene[] => [
    {
      name: `${resource}: each side is cut off`,
      resource,
      releaseOnCancel: resource === "leases",
      settings: LONG_OUTAGE,
      play: cuts,
    },
    { name: `${resource}: each side is killed`, resource, play: kills },
    { name: `${resource}: one pod moves in and back`, resource, play: (stage) => inAndBack(stage, 1) },
    {
      name: `${resource}: three pods move in and back`,
      resource,
      releaseOnCancel: true,
      play: (stage) => inAndBack(stage, 3),
    },
  ]),
  ...["the long outage is kept", "the lock is taken only once"].map((planted): Scene => ({
    name: `an overlap is found if ${planted}`,
    resource: "leases",
    planted,
    settings: LONG_OUTAGE,
    play: cuts,
  })),
];
