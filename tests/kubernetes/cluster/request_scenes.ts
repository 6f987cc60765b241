/**
 * Steady requests through rollouts of pods that use `@polis/democracy/http` and the manual's drain.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import type { Application } from "./application.ts";
import { eventually } from "./eventually.ts";
import { IMAGES } from "./images.ts";
import { withKubeProxy } from "./kube_proxy.ts";
import type { Scene } from "./scene.ts";
import { PORT, post, postDuringRollouts, ROLLOUTS, SERVICE } from "./traffic.ts";

const RUNTIMES = [
  { runtime: "Node", image: IMAGES.node, program: "/app/drain.mjs" },
  { runtime: "Deno", image: IMAGES.deno, program: "/app/drain.ts" },
];

export const REQUEST_SCENES: readonly Scene[] = RUNTIMES.flatMap(({ runtime, image, program }) =>
  [true, false].map((isOrdinary): Scene => {
    const name = `requests behind ${isOrdinary ? "an ordinary" : "the leader's"} Service, in ${runtime}`;
    const route = isOrdinary ? {} : { leaderService: SERVICE, leaderPort: PORT };
    return {
      name,
      alone: true,
      values: { witness: true, workload: "deployment", image, ...route },
      async start(app, cluster) {
        await deploy(app, program, isOrdinary);
        await withKubeProxy(cluster, app.folder, () => rollOut(app, name));
      },
    };
  })
);

async function deploy(app: Application, program: string, isOrdinary: boolean): Promise<void> {
  let selector;
  await app.apply({}, ({ kind, spec }) => {
    if (kind !== "Deployment") return;
    selector = spec.selector.matchLabels;
    spec.template.spec.containers[0].args = [program];
  });
  if (isOrdinary) {
    const spec = { selector, ports: [{ port: PORT }] };
    await app.put({ apiVersion: "v1", kind: "Service", metadata: { name: SERVICE }, spec });
  }
  await app.settled();
}

async function rollOut(app: Application, name: string): Promise<void> {
  const host = await app.serviceAddress(SERVICE);
  await eventually("the Service answers", async () => await post(host, "first") === "200 first");
  const answers = await postDuringRollouts(app, host, String);
  // The logs are complete only once the pods are gone.
  await app.remove();
  assertServed(app, answers, name);
}

function assertServed(app: Application, answers: readonly string[], name: string): void {
  const runs = app.events().filter(({ event, text }) => event === "request" && text !== "first");
  const failed = answers.filter((answer, order) => answer !== `200 ${order}`);
  const twice = runs.length - new Set(runs.map(({ text }) => text)).size;
  const overlapping = runs.filter((one) =>
    runs.some((other) => other.pod !== one.pod && other.since! < one.at && one.since! < other.at)
  );
  const moves = runs.slice(1).filter(({ pod }, index) => pod !== runs[index].pod).length;
  console.error(
    `cluster: of ${answers.length} ${name}, ${failed.length} fail, ${twice} run twice and ${overlapping.length} ` +
      `overlap, in ${ROLLOUTS} rollouts with ${moves} hand-overs`,
  );
  assertEquals({ failed, twice, overlapping }, { failed: [], twice: 0, overlapping: [] });
  assertEquals(runs.length, answers.length, "each request should be in a pod's log");
  assert(moves >= ROLLOUTS, "each rollout should move the lead");
}
