/**
 * The scenes that measure the seconds without a leader.
 *
 * @module
 */

import { sleep } from "../../../tests/support/harness/waiting.ts";
import type { Pod } from "../../../tests/support/kubernetes/pods/pod.ts";
import { uncovered } from "../recovery/gaps.ts";
import { mostOf, type Scene, settle, type Stage } from "./scene.ts";

/** Kubernetes' default grace period, in ms. */
const GRACE = 30_000;
/** How long a scene goes on after its fault, and again once a pod leads, in ms. A lead can outlast a fault briefly. */
const AFTERMATH = 8000;

/** Returns a measure of the seconds from the start of `disrupt` in which a process runs and none leads. */
function gapOf(disrupt: (stage: Stage) => Promise<unknown>): Scene["measure"] {
  return async (stage) => {
    const { fleet, template, effort } = stage;
    const from = Date.now();
    await disrupt(stage);
    await sleep(effort.ms(AFTERMATH));
    if (effort.judged) {
      await fleet.leader();
      await sleep(AFTERMATH);
      await fleet.leader();
    }
    const watched = { from, to: Date.now() };
    const without = (what: string): number =>
      uncovered(fleet.spansOf(template).filter((span) => span.what === what), watched);
    const seconds = (without("lead") - without("process")) / 1000;
    return [String(Number(seconds.toFixed(seconds < 10 ? 1 : 0)))];
  };
}

async function followers({ fleet }: Stage): Promise<Pod[]> {
  const leader = await fleet.leader();
  return fleet.pods.filter((pod) => pod !== leader);
}

async function add({ fleet, template }: Stage, count: number): Promise<void> {
  for (let added = 0; added < count; added++) await fleet.add(template);
}

/** Loses the pods' nodes. If no pod is left, a new one starts. */
async function lose(stage: Stage, pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) pod.freeze();
  if (pods.length === stage.size) await add(stage, 1);
}

function loseMost(stage: Stage): Promise<void> {
  return lose(stage, stage.fleet.pods.slice(0, mostOf(stage.size)));
}

async function killAfterGrace({ fleet, effort }: Stage, pods: readonly Pod[]): Promise<void> {
  await Promise.all(pods.map((pod) => fleet.delete(pod, effort.ms(GRACE))));
}

/** The scenes, in the order of their table. */
export const FAULTS: readonly Scene[] = [
  {
    name: "crash",
    rows: ["The leader crashes and restarts"],
    measure: gapOf(async ({ fleet }) => (await fleet.leader()).crash()),
  },
  {
    name: "node",
    rows: ["The leader's node is lost"],
    measure: gapOf(async (stage) => lose(stage, [await stage.fleet.leader()])),
  },
  {
    name: "crowded-node",
    rows: ["A node with most pods is lost"],
    least: 3,
    prepare: (stage) => settle(stage, mostOf(stage.size)),
    measure: gapOf(loseMost),
  },
  {
    name: "rollout",
    rows: ["A rolling update"],
    measure: gapOf(({ fleet, template }) => fleet.rollOut(template)),
  },
  {
    name: "api",
    rows: ["The API server is away for 60 s"],
    measure: gapOf(({ template, effort }) => template.link.cut(effort.ms(60_000))),
  },
  {
    name: "recreate",
    rows: ["`Recreate`, ended by SIGKILL"],
    measure: gapOf(async (stage) => {
      await killAfterGrace(stage, stage.fleet.pods);
      await add(stage, stage.size);
    }),
  },
  {
    name: "scale-down",
    rows: ["Scaling down to the leader, by SIGKILL"],
    least: 2,
    measure: gapOf(async (stage) => killAfterGrace(stage, await followers(stage))),
  },
  {
    name: "follower",
    rows: ["A follower's node is lost, and the API for 5 s"],
    least: 2,
    measure: gapOf(async (stage) => {
      await lose(stage, (await followers(stage)).slice(0, 1));
      await stage.template.link.cut(stage.effort.ms(5000));
    }),
  },
  {
    name: "no-udp",
    rows: ["A rolling update where UDP is dropped"],
    async prepare(stage): Promise<void> {
      await stage.fleet.dropUdp();
      await settle(stage);
    },
    measure: gapOf(({ fleet, template }) => fleet.rollOut(template)),
  },
  {
    name: "most-nodes",
    rows: ["Most nodes are lost at once"],
    least: 2,
    measure: gapOf(loseMost),
  },
  {
    name: "install",
    rows: ["A first install, and one pod cannot start"],
    least: 2,
    prepare: async ({ fleet, template }) => void await fleet.list(template),
    measure: gapOf((stage) => add(stage, stage.size - 1)),
  },
];
