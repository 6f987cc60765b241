/**
 * Scenarios for a Deployment whose voters are recorded in a Lease.
 *
 * @module
 */

import { assert, assertLess } from "@std/assert";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Json } from "../../../support/kubernetes/admin_client.ts";
import { DEFAULTS } from "../../../src/base/limits.ts";
import { currentOf } from "../../../src/core/message/record.ts";
import { at, listAt } from "../../../src/kubernetes/json.ts";
import { textIn } from "../../../src/kubernetes/annotated_lease.ts";
import { parseRecord } from "../../../src/wire/record_text.ts";
import type { Application, PodState } from "./application.ts";
import type { KubernetesCluster } from "./cluster.ts";
import { cutOffLeader, killLeader, restart } from "./disruptions.ts";
import { eventually } from "./eventually.ts";
import { IMAGES } from "./images.ts";
import type { Expectation } from "./judge.ts";
import { PAUSE } from "./node.ts";
import { sidecarsAgree, walkThrough } from "./recipes.ts";
import { CRASH, GRACEFUL, HAND_OVERS, OF_TWO, type Scene, UNTOUCHED } from "./scene.ts";
import { TIMEOUT } from "./timing.ts";

/** For the scenes that wait for one outage. The others keep the defaults, so that such a wait would fail them. */
const OUTAGE = 6 * TIMEOUT;
const DRIFT = 0.155;

/** The command of `exec`. It reports like `sample.mjs`. */
const COMMAND = `const { POD_NAME: pod, DEMOCRACY_TOKEN: token } = process.env;
const tell = (event, more) => console.log(JSON.stringify({ at: Date.now(), pod, event, ...more }));
setInterval(() => tell("leads", { since: Date.now(), token: Number(token) }), 20);
process.once("SIGTERM", () => (tell("SIGTERM"), process.exit()));`;

async function scaleThrough(app: Application): Promise<void> {
  for (const replicas of [12, 2, 5, 1]) {
    await app.scale(replicas);
    await app.settled();
  }
}

async function scaleToZero(app: Application): Promise<void> {
  await app.scale(0);
  await eventually("all pods are gone", async () => (await app.pods()).length === 0);
  await app.scale(3);
  await app.leader();
}

function applyRecreate(app: Application): Promise<void> {
  return app.apply({}, (object) => {
    if (object.kind === "Deployment") Object.assign(object.spec as Json, { strategy: { type: "Recreate" } });
  });
}

function applyExec(app: Application): Promise<void> {
  return app.apply({}, (object) => {
    const [container = {}] = listAt(object, "spec", "template", "spec", "containers");
    Object.assign(container as Json, { args: ["exec", "--", "/nodejs/bin/node", "-e", COMMAND] });
  });
}

async function replaceSidecars(app: Application): Promise<void> {
  await app.apply();
  await sidecarsAgree(app);
  await app.restart();
  await sidecarsAgree(app);
}

/** The Lease gets its name from the Service, so a prefix must reach the Role too. */
async function applyWithPrefix(app: Application): Promise<void> {
  await app.shell(`npx democracy manifests --name app --image registry.example/app:1 --witness --replicas 1 \\
      --max-replicas 4 --format kustomize --output scaled/base
    echo '{ resources: [base], namePrefix: eu- }' > scaled/kustomization.yaml
    kubectl apply -k scaled`);
  await app.leader();
  await app.shell(`kubectl get lease eu-app
    kubectl wait hpa/eu-app --for=condition=AbleToScale --timeout=2m`);
}

/** Returns the pods, the leader's first. */
async function byRole(app: Application): Promise<PodState[]> {
  const { pod } = await app.leader();
  return (await app.pods()).toSorted((one, other) => Number(other.name === pod) - Number(one.name === pod));
}

async function kill(app: Application, cluster: KubernetesCluster, pods: readonly PodState[]): Promise<void> {
  for (const { name } of pods) app.markFault(name);
  await Promise.all(pods.map(({ node, containerId }) => cluster.node(node).node.killContainer(containerId)));
}

async function killFollower(app: Application, cluster: KubernetesCluster): Promise<void> {
  await kill(app, cluster, (await byRole(app)).slice(1));
  await sleep(2 * TIMEOUT);
}

async function killAll(app: Application, cluster: KubernetesCluster): Promise<void> {
  const { token } = await app.leader();
  await kill(app, cluster, await app.pods());
  await app.leader(token);
}

/** Keeps the pods' nodes from all others until `meanwhile` is done. */
async function cutOff(
  app: Application,
  cluster: KubernetesCluster,
  pods: readonly PodState[],
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  const nodes = pods.map(({ node }) => cluster.node(node).number);
  for (const { name } of pods) app.markFault(name);
  await cluster.network.cut(nodes);
  try {
    await meanwhile();
  } finally {
    await cluster.network.heal(nodes);
  }
}

async function cutOffFollower(app: Application, cluster: KubernetesCluster): Promise<void> {
  await cutOff(app, cluster, (await byRole(app)).slice(1), () => sleep(2 * TIMEOUT));
}

/** Kubernetes replaces the pod by itself, because it has the ordinary tolerations. */
async function loseOnlyNode(app: Application, cluster: KubernetesCluster): Promise<void> {
  const { token } = await app.leader();
  await cutOff(app, cluster, await app.pods(), () => app.leader(token));
}

/** The leader and a follower go on running, and reach each other. */
function deleteMajority(flags: string): Scene["play"] {
  return async (app, cluster) => {
    const { token } = await app.leader();
    const lost = (await byRole(app)).slice(0, 2);
    await cutOff(app, cluster, lost, async () => {
      // The scheduler would otherwise give the replacements to the nodes that it still takes for healthy.
      const nodes = lost.map(({ node }) => node).join(" ");
      await app.shell(`kubectl cordon ${nodes}`);
      try {
        await app.shell(`kubectl delete pod --wait=false ${flags} ${lost.map(({ name }) => name).join(" ")}`);
        await app.leader(token);
      } finally {
        await app.shell(`kubectl uncordon ${nodes}`);
      }
    });
  };
}

/** Returns the outage that the Lease has for the current voters, in ms. */
async function recordedOutage(app: Application): Promise<number> {
  const cluster = `${app.namespace}/app`;
  const lease = JSON.parse(await app.shell("kubectl get lease app -o json"));
  return currentOf(parseRecord(textIn(lease, cluster) ?? "", cluster).record).outage;
}

/** Only the long outage outlasts this minute without the API server, and the pods must first have run for that long. */
async function killLeaderWithoutApi(app: Application, cluster: KubernetesCluster): Promise<void> {
  assertLess(await recordedOutage(app), DEFAULTS.outage, "new pods should have the short outage");
  await eventually("the voters have the long outage", async () => await recordedOutage(app) >= DEFAULTS.outage);
  // Each member must have read that record.
  await sleep(2 * TIMEOUT);
  const [leader] = await byRole(app);
  await cluster.control.stopApiServer();
  try {
    await sleep(40_000);
    await kill(app, cluster, [leader!]);
    await sleep(20_000);
  } finally {
    await cluster.control.startApiServer();
  }
}

async function deleteLease(app: Application): Promise<void> {
  const { pod, token } = await app.leader();
  app.markFault(pod);
  await app.shell("kubectl delete lease app");
  await app.scale(4);
  await app.leader(token);
  const lease = JSON.parse(await app.shell("kubectl get lease app -o json"));
  assert(at(lease, "metadata", "annotations") !== undefined, "the members should create the Lease again");
}

const COLD: Expectation = { ...HAND_OVERS, longest: 3 * TIMEOUT, since: "first start" };
const RECOVERY: Expectation = { ...GRACEFUL, longest: OUTAGE };
const [ONE, TWO, BRIEF] = [{ replicas: 1 }, { replicas: 2 }, { outage: OUTAGE }];
const ROLLED = { play: restart, expected: HAND_OVERS };

const PLAIN: readonly Scene[] = [
  { name: "the documented commands", short: true, start: walkThrough },
  { name: "rolling update of 1", values: ONE, ...ROLLED },
  { name: "of two, the leader killed", values: TWO, play: killLeader, expected: OF_TWO },
  { name: "rolling update of 2, in Deno", values: { ...TWO, image: IMAGES.deno }, ...ROLLED },
  { name: "rolling update of 3, with tokens from the same Lease", values: { lease: true }, ...ROLLED },
  { name: "rolling update of 1, by DNS", values: { ...ONE, discovery: "dns" }, ...ROLLED },
  { name: "rolling update of 2, by Endpoints", values: { ...TWO, discovery: "endpoints" }, ...ROLLED },
  { name: "scale to 0 and back", play: scaleToZero, expected: COLD },
  { name: "Recreate", start: applyRecreate, play: restart, expected: COLD },
  { name: "of two, the follower killed", values: TWO, play: killFollower, expected: UNTOUCHED },
  { name: "every container killed", play: killAll, expected: { ...CRASH, longest: 4 * TIMEOUT, since: "last start" } },
  {
    name: "the Lease deleted while a pod starts",
    values: BRIEF,
    play: deleteLease,
    // The old lease ends up to one read and the drift before the wait does. Then come a write and an election.
    expected: { ...GRACEFUL, longest: (1 / 6 + DRIFT) * OUTAGE + 2 * TIMEOUT },
  },
  {
    name: "rolling update of exec",
    values: { ...TWO, image: IMAGES.sidecar, exec: true },
    start: applyExec,
    play: restart,
    // Without a readiness probe, the old pods may end before the new ones have joined.
    expected: { ...HAND_OVERS, longest: 3 * TIMEOUT },
  },
  {
    name: "rolling update of a sidecar",
    values: { ...ONE, image: PAUSE, sidecar: IMAGES.sidecar },
    start: replaceSidecars,
  },
  { name: "kustomize with a prefix and an autoscaler", values: { name: "eu-app" }, start: applyWithPrefix },
  { name: "scale 1, 12, 2, 5, 1", alone: true, values: ONE, play: scaleThrough, expected: HAND_OVERS },
  { name: "of two, the leader cut off", alone: true, values: TWO, play: cutOffLeader, expected: OF_TWO },
  { name: "of two, the follower cut off", alone: true, values: TWO, play: cutOffFollower, expected: UNTOUCHED },
  {
    name: "two of three cut off and deleted",
    alone: true,
    values: BRIEF,
    play: deleteMajority(""),
    expected: RECOVERY,
  },
  {
    name: "two of three cut off and forced out",
    alone: true,
    values: BRIEF,
    play: deleteMajority("--force"),
    expected: RECOVERY,
  },
  {
    name: "the only pod's node lost, at the default timing",
    alone: true,
    values: { ...ONE, timeout: undefined, interval: undefined },
    play: loseOnlyNode,
    expected: { timeout: 1000, longest: 20_000, moves: 1, since: "first start" },
  },
  { name: "the API server away, and the leader killed", alone: true, play: killLeaderWithoutApi, expected: CRASH },
];

/** The scenes with a witness. */
export const WITNESS_SCENES: readonly Scene[] = PLAIN.map((scene) => ({
  ...scene,
  name: `witness: ${scene.name}`,
  values: { witness: true, workload: "deployment", lease: false, ...scene.values },
}));
