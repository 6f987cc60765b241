/**
 * The scenes that measure the seconds without a leader, and without a ready pod.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import { eventually } from "../../../support/kubernetes/pods/fleet.ts";
import type { Pod } from "../../../support/kubernetes/pods/pod.ts";
import { podsWithoutElection } from "../../../support/kubernetes/pods/templates.ts";
import { uncovered } from "../recovery/gaps.ts";
import { type Figures, mostOf, type Scene, settle, type Stage } from "./scene.ts";

/** Kubernetes' default grace period, in ms. */
const GRACE = 30_000;
/** How long a scene goes on after its fault, and again once a pod leads, in ms. A lead can outlast a fault briefly. */
const AFTERMATH = 8000;

/** Returns a measure of the seconds from the start of `disrupt` in which a process runs and none leads, or is ready. */
function gapOf(disrupt: (stage: Stage) => Promise<unknown>): Scene["measure"] {
  return async (stage) => {
    const { fleet, effort } = stage;
    const from = Date.now();
    await disrupt(stage);
    await sleep(effort.ms(AFTERMATH));
    if (effort.judged) {
      await fleet.leader();
      await sleep(AFTERMATH);
      await fleet.leader();
      await eventually("a pod is ready", () => fleet.pods.some(({ isReady }) => isReady));
    }
    const watched = { from, to: Date.now() };
    const without = (what: string): number => uncovered(fleet.spans.filter((span) => span.what === what), watched);
    const secondsWithout = (what: string): number => (without(what) - without("process")) / 1000;
    return { leaderless: [secondsWithout("lead")], unready: [secondsWithout("ready")] };
  };
}

/** Measures the gaps of a rolling update, and how long it takes. */
async function timedRollout(stage: Stage): Promise<Figures> {
  let seconds = NaN;
  const gaps = await gapOf(async ({ fleet, template }) => {
    const from = Date.now();
    await fleet.rollOut(template);
    seconds = (Date.now() - from) / 1000;
  })(stage);
  return { ...gaps, rollout: [seconds] };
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
    prepare: (stage) => settle(stage, (index) => index < mostOf(stage.size) ? { node: "crowded" } : {}),
    measure: gapOf(loseMost),
  },
  {
    name: "zone",
    rows: ["A zone with most pods is lost"],
    least: 3,
    prepare: (stage) => settle(stage, (index) => ({ zone: index < mostOf(stage.size) ? "a" : index % 2 ? "c" : "b" })),
    measure: gapOf(loseMost),
  },
  {
    name: "rollout",
    rows: ["A rolling update"],
    measure: timedRollout,
  },
  {
    name: "adoption",
    rows: ["The rollout that first adds the election"],
    async prepare({ fleet, template, size }): Promise<void> {
      const old = podsWithoutElection(template);
      for (let added = 0; added < size; added++) await fleet.addReady(old);
    },
    measure: timedRollout,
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
    name: "all-nodes",
    rows: ["All nodes restart, with new pods"],
    measure: gapOf(async (stage) => {
      const { fleet, size } = stage;
      // A pod that saw itself terminating could prepare for its end.
      for (const pod of fleet.pods) pod.freeze();
      await Promise.all(fleet.pods.map((pod) => fleet.delete(pod, 0)));
      await add(stage, size);
    }),
  },
  {
    name: "install",
    rows: ["A first install, and one pod cannot start"],
    least: 2,
    prepare: async ({ fleet, template }) => void await fleet.list(template),
    measure: gapOf((stage) => add(stage, stage.size - 1)),
  },
];
