/**
 * Requests through the leader's Service and kube-proxy, with the library's default timing.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { get } from "node:http";
import { json } from "node:stream/consumers";
import { DEFAULTS } from "../../../src/base/limits.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { ROUTE_LIMITS } from "../../../src/kubernetes/limits.ts";
import type { Application } from "./application.ts";
import type { KubernetesCluster } from "./cluster.ts";
import { cutOffLeader, killLeader } from "./disruptions.ts";
import { eventually, PATIENCE } from "./eventually.ts";
import { timeIn } from "./judge.ts";
import { withKubeProxy } from "./kube_proxy.ts";
import type { Scene } from "./scene.ts";

const SERVICE = "app-leader";
/** `sample.mjs` answers there. */
const PORT = 8080;
/** The longest time without a leader's answer, in ms. */
const BOUND = 3000;
/** The time between two requests, in ms. */
const PACE = 50;
/** How long a terminating pod of the rollouts keeps its member after it has closed `PORT`, in ms. */
const DRAIN = 10_000;

const { interval, timeout } = DEFAULTS;

export const LEADER_SERVICE_SCENE: Scene = {
  name: "the leader's Service",
  alone: true,
  values: { witness: true, workload: "deployment", leaderService: SERVICE, leaderPort: PORT, interval, timeout },
  play: (app, cluster) => withKubeProxy(cluster, app.folder, () => play(app, cluster)),
  expected: { timeout, longest: timeout + 2 * interval, moves: 2 },
};

/** It has no `expected`, because a terminating pod can give the lead away before it gets its SIGTERM. */
export const LEADER_SERVICE_ROLLOUT_SCENE: Scene = {
  name: "the leader's Service through rollouts",
  alone: true,
  values: LEADER_SERVICE_SCENE.values,
  start: (app, cluster) => withKubeProxy(cluster, app.folder, () => rollOut(app)),
};

async function play(app: Application, cluster: KubernetesCluster): Promise<void> {
  await crash(app, "container is killed", () => killLeader(app, cluster));

  const { token } = await app.leader();
  const version = () => app.shell(`kubectl get endpointslice ${SERVICE} -o jsonpath='{.metadata.resourceVersion}'`);
  const before = await version();
  await sleep(2.5 * ROUTE_LIMITS.check);
  if ((await app.leader()).token === token) assertEquals(await version(), before, "a steady leader writes nothing");

  await app.shell(`kubectl delete service ${SERVICE} --cascade=foreground`);
  await app.apply();
  await leaderAnswers(await app.serviceAddress(SERVICE), 0);

  await crash(app, "node is cut off", () => cutOffLeader(app, cluster));
}

/** Expects the next leader's answer in time. The pods' stalls do not count. */
async function crash(app: Application, what: string, disrupt: () => Promise<void>): Promise<void> {
  const host = await app.serviceAddress(SERVICE);
  const { token } = await app.leader();
  await leaderAnswers(host, token! - 1);
  const [answeredAt] = await Promise.all([leaderAnswers(host, token!), disrupt()]);
  const events = app.events();
  const fault = events.findLast(({ event }) => event === "fault")!;
  const stalled = timeIn(events, ["stall"], { from: fault.at, to: answeredAt });
  const took = answeredAt - fault.at;
  const text = `after the leader's ${what}, the next one answers in ${took} ms, with ${stalled} ms of stalls`;
  console.error(`cluster: ${text}`);
  assert(took - stalled <= BOUND, text);
}

async function rollOut(app: Application): Promise<void> {
  await applyWith(app, { DEMOCRACY_WEIGHT: 1, SAMPLE_DRAIN: DRAIN });
  await app.settled();
  await keepsAnswering(app, "a rollout of pods that drain", async () => {
    await applyWith(app, { DEMOCRACY_WEIGHT: 2, SAMPLE_DRAIN: DRAIN });
    await app.settled();
  });

  const since = Date.now();
  await applyWith(app, { DEMOCRACY_WEIGHT: 3, SAMPLE_HANGS: 1 });
  const hung = await eventually("a pod starts", () => app.events().find((e) => e.event === "start" && e.at > since));
  await eventually(`${hung.pod} finds its peers`, () => app.hasLogged(hung.pod, "has joined", since));
  await keepsAnswering(app, "the deletion of the leader beside a pod that hangs", async () => {
    const { pod } = await app.leader();
    await app.deletePod(pod);
    await eventually(`${pod} is gone`, async () => (await app.pods()).every(({ name }) => name !== pod));
  });
  assert(!app.events().some(({ pod, event }) => pod === hung.pod && event === "leads"), "the hung pod should not lead");
}

/** Applies the manifests with more variables. A pod passes its startup probe only once it has opened `PORT`. */
function applyWith(app: Application, variables: Record<string, number>): Promise<void> {
  return app.apply({}, ({ kind, spec }) => {
    if (kind !== "Deployment") return;
    const [container] = spec.template.spec.containers;
    container.env.push(...Object.entries(variables).map(([name, value]) => ({ name, value: String(value) })));
    container.startupProbe.httpGet.port = PORT;
  });
}

/** Expects leaders to answer steady requests during `disrupt`. The pods' stalls do not count. */
async function keepsAnswering(app: Application, what: string, disrupt: () => Promise<void>): Promise<void> {
  const host = await app.serviceAddress(SERVICE);
  const answers = [await leaderAnswers(host, 0)];
  const tokens = new Set<number>();
  const requests = setInterval(() => ask(host, (token) => (answers.push(Date.now()), tokens.add(token))), PACE);
  await disrupt().finally(() => clearInterval(requests));
  const events = app.events();
  const gaps = answers.map((from, index) => ({ from, to: answers[index + 1] ?? Date.now() }))
    .map((gap) => ({ ms: gap.to - gap.from, stalled: timeIn(events, ["stall"], gap) }));
  const [{ ms, stalled }] = gaps.sort((one, other) => (other.ms - other.stalled) - (one.ms - one.stalled));
  const text = `through ${what}, ${tokens.size} leaders give ${answers.length} answers, and the longest gap is ` +
    `${ms} ms, with ${stalled} ms of stalls`;
  console.error(`cluster: ${text}`);
  assert(tokens.size > 1 && ms - stalled <= BOUND, text);
}

/** Returns when a leader with a token above `after` first answered. No request waits for the one before. */
async function leaderAnswers(host: string, after: number): Promise<number> {
  let answeredAt: number | undefined;
  for (const end = performance.now() + PATIENCE; answeredAt === undefined; await sleep(PACE)) {
    assert(performance.now() < end, `a leader with a token above ${after} should answer through the Service`);
    ask(host, (token) => {
      if (token > after) answeredAt ??= Date.now();
    });
  }
  return answeredAt;
}

/** Sends one request on a new connection. Calls `onToken` only if a leader answers. */
function ask(host: string, onToken: (token: number) => void): void {
  get({ host, port: PORT, agent: false, signal: AbortSignal.timeout(BOUND) }, async (response) => {
    const token = await json(response).catch(() => null);
    if (typeof token === "number") onToken(token);
  }).on("error", () => {});
}
