/**
 * Deploys the unchanged examples/http with the commands of docs/guides/http.md, and judges it as its clients would.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { once } from "node:events";
import { request } from "node:http";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import type { Application } from "./application.ts";
import { eventually } from "./eventually.ts";
import { withKubeProxy } from "./kube_proxy.ts";
import type { Scene } from "./scene.ts";
import { ORDER, post, postDuringRollouts, ROLLOUTS, SERVICE } from "./traffic.ts";

export const HTTP_EXAMPLE_SCENE: Scene = {
  name: "examples/http, deployed as documented",
  alone: true,
  values: { name: "orders", workload: "deployment" },
  async start(app, cluster) {
    await app.shell(`cd ../orders\n${await docBlock("sh", "kubectl create secret generic orders-secret")}`);
    await withKubeProxy(cluster, app.folder, async () => {
      const leader = await rollOut(app);
      await assertEndsInGracePeriod(app, leader);
    });
  },
};

const orderOf = (index: number): string => JSON.stringify({ item: String(index) });
const isOk = (response: string): boolean => response.startsWith("200 ");

/** Asserts that no request fails in the rollouts. Returns the address of the last leader. */
async function rollOut(app: Application): Promise<string> {
  const host = await app.serviceAddress(SERVICE);
  await eventually("the Service responds", async () => isOk(await post(host, orderOf(0))));
  const responses = await postDuringRollouts(app, host, orderOf);
  assertEquals(responses.filter((response) => !isOk(response)), []);
  const orders = responses.map((response) => JSON.parse(response.slice("200 ".length)));
  assertEquals(orders.filter(({ item }, index) => item !== String(index)), []);
  const leaders = new Map(orders.map(({ token, savedBy }) => [token, savedBy]));
  assertEquals(orders.filter(({ token, savedBy }) => leaders.get(token) !== savedBy), [], "a token has one leader");
  assert(leaders.size > ROLLOUTS, "each rollout should move the lead");
  console.error(`cluster: examples/http served all ${orders.length} requests, with ${leaders.size - 1} hand-overs`);
  return new URL(orders.at(-1).savedBy).hostname;
}

/** Deletes the leader's pod during an upload that never ends, for which both the hand-over and the server wait. */
async function assertEndsInGracePeriod(app: Application, host: string): Promise<void> {
  const { name } = (await app.pods()).find(({ ip }) => ip === host)!;
  const headers = { ...ORDER.headers, expect: "100-continue" };
  const upload = request({ ...ORDER, host, headers, agent: false }).on("error", () => {}); // The pod's exit resets it.
  upload.write("{");
  await once(upload, "continue");
  const setFinalizers = (finalizers: readonly string[]) =>
    app.shell(`kubectl patch pod ${name} --type merge -p '${JSON.stringify({ metadata: { finalizers } })}'`);
  await setFinalizers(["example.com/keep-exit-code"]);
  try {
    const begun = performance.now();
    await app.deletePod(name);
    const read = `kubectl get pod ${name} -o jsonpath='{.status.containerStatuses[0].state.terminated.exitCode}'`;
    const code = await eventually("the container has ended", async () => await app.shell(read) || undefined);
    assertEquals(code, "0", "the program should exit before kubelet kills it");
    console.error(`cluster: with a hanging request, it exited after ${Math.round(performance.now() - begun)} ms`);
  } finally {
    upload.destroy();
    await setFinalizers([]);
  }
}
