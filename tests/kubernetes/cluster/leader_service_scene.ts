/**
 * Requests through the leader's Service and kube-proxy, with the library's default timing.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { get } from "node:http";
import { json } from "node:stream/consumers";
import { DEFAULTS } from "../../../src/base/limits.ts";
import { sleep } from "../../support/harness/waiting.ts";
import { ROUTE_LIMITS } from "../../../src/kubernetes/limits.ts";
import type { Application } from "./application.ts";
import type { Cluster } from "./cluster.ts";
import { cutOffLeader, killLeader } from "./disruptions.ts";
import { PATIENCE } from "./eventually.ts";
import { timeIn } from "./judge.ts";
import { withKubeProxy } from "./kube_proxy.ts";
import type { Scene } from "./scene.ts";

const SERVICE = "app-leader";
/** `sample.mjs` answers there. */
const PORT = 8080;
/** The longest time from a crash to the next leader's first answer, in ms. */
const BOUND = 3000;
/** The time between two requests, in ms. */
const PACE = 50;

const { interval, timeout } = DEFAULTS;

export const LEADER_SERVICE_SCENE: Scene = {
  name: "the leader's Service",
  alone: true,
  values: { witness: true, workload: "deployment", leaderService: SERVICE, leaderPort: PORT, interval, timeout },
  play: (app, cluster) => withKubeProxy(cluster, app.folder, () => play(app, cluster)),
  expected: { timeout, longest: timeout + 2 * interval, moves: 2 },
};

async function play(app: Application, cluster: Cluster): Promise<void> {
  await crash(app, "container is killed", () => killLeader(app, cluster));

  const { token } = await app.leader();
  const version = () => app.shell(`kubectl get endpointslice ${SERVICE} -o jsonpath='{.metadata.resourceVersion}'`);
  const before = await version();
  await sleep(2.5 * ROUTE_LIMITS.check);
  if ((await app.leader()).token === token) assertEquals(await version(), before, "a steady leader writes nothing");

  await app.shell(`kubectl delete service ${SERVICE} --cascade=foreground`);
  await app.apply();
  await leaderAnswers(await addressOf(app), 0);

  await crash(app, "node is cut off", () => cutOffLeader(app, cluster));
}

/** Expects the next leader's answer in time. The pods' stalls do not count. */
async function crash(app: Application, what: string, disrupt: () => Promise<void>): Promise<void> {
  const host = await addressOf(app);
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

function addressOf(app: Application): Promise<string> {
  return app.shell(`kubectl get service ${SERVICE} -o jsonpath='{.spec.clusterIP}'`);
}

/** Returns when a leader with a token above `after` first answered. No request waits for the one before. */
async function leaderAnswers(host: string, after: number): Promise<number> {
  let answeredAt: number | undefined;
  for (const end = performance.now() + PATIENCE; answeredAt === undefined; await sleep(PACE)) {
    assert(performance.now() < end, `a leader with a token above ${after} should answer through the Service`);
    get({ host, port: PORT, agent: false, signal: AbortSignal.timeout(BOUND) }, async (response) => {
      if (Number(await json(response).catch(() => null)) > after) answeredAt ??= Date.now();
    }).on("error", () => {});
  }
  return answeredAt;
}
