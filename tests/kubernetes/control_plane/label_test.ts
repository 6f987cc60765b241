import { assertEquals } from "@std/assert";
import { parseAllDocuments } from "yaml";
import { until } from "../../support/harness/waiting.ts";
import type { ControlPlane } from "../../support/kubernetes/control_plane.ts";
import { readExample } from "../../examples.ts";
import { LOOPBACKS } from "../../support/harness/loopbacks.ts";
import { Proxy } from "../proxy.ts";
import { makePodAccess, planeTest } from "./plane.ts";
import { PodStarter } from "./pods.ts";

const MANIFESTS = parseAllDocuments(readExample("pod-label/leader.yaml")).map((document) => document.toJS());
const LOST = { app: "x", election: "leader" };

/** Creates a Pod object. The pod never runs, because there is no kubelet. */
async function makePod(plane: ControlPlane, namespace: string, name: string, labels: object): Promise<void> {
  await plane.admin.call("POST", `/api/v1/namespaces/${namespace}/pods`, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels },
    spec: { serviceAccountName: "app", containers: [{ name: "app", image: "registry.example/app:1" }] },
  });
}

async function leaders(plane: ControlPlane, namespace: string): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=election%3Dleader`;
  const { items } = await plane.admin.call("GET", path) as unknown as { items: { metadata: { name: string } }[] };
  return items.map(({ metadata }) => metadata.name);
}

planeTest("the documented recipe labels the pod of the leader, and no other", async (plane, t) => {
  const starter = await PodStarter.make();
  const folder = await Deno.makeTempDir({ prefix: "democracy_recipe_" });
  try {
    await Deno.writeTextFile(`${folder}/leader_label.mjs`, readExample("pod-label/leader_label.mjs"));
    const pairs = starter.runtimes.flatMap((runtime) => LOOPBACKS.map((host) => ({ runtime, host })));
    for (const [index, { runtime, host }] of pairs.entries()) {
      await t.step(`${runtime}, with the API server at ${host}`, async () => {
        const namespace = `label-${index}`;
        const proxy = await Proxy.listen(plane.port, host);
        const mount = await makePodAccess(plane, namespace, []);
        for (const manifest of MANIFESTS) {
          const api = manifest.apiVersion === "v1" ? "/api/v1" : `/apis/${manifest.apiVersion}`;
          await plane.admin.call("POST", `${api}/namespaces/${namespace}/${manifest.kind.toLowerCase()}s`, manifest);
        }
        await makePod(plane, namespace, "app-0", { app: "x" });
        await makePod(plane, namespace, "app-1", LOST);
        const pod = starter.start(runtime, { do: "label", recipe: `file://${folder}/leader_label.mjs` }, {
          KUBERNETES_SERVICE_HOST: host,
          KUBERNETES_SERVICE_PORT: String(proxy.port),
          SERVICE_ACCOUNT: mount.folder,
          POD_NAME: "app-0",
          POD_NAMESPACE: namespace,
        });
        let labelled = await leaders(plane, namespace);
        assertEquals(labelled, ["app-1"], "a leader whose machine died still has the label");
        const asking = (async (): Promise<void> => {
          while (labelled.join() !== "app-0") labelled = await leaders(plane, namespace);
        })();
        await until("only the new leader's pod has the label", () => labelled.join() === "app-0", 20_000);
        await asking;
        await pod.stop();
        assertEquals(await leaders(plane, namespace), [], "a closing leader removes its label");
        await Promise.all([mount.remove(), proxy.close()]);
      });
    }
  } finally {
    await starter.remove();
    await Deno.remove(folder, { recursive: true });
  }
});
