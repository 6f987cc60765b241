import { assertEquals } from "@std/assert";
import { manifestOptions } from "../../../src/cli/commands/manifest_validation.ts";
import { manifestYaml } from "../../../src/cli/commands/manifests.ts";
import { capture } from "../../../support/base/process.ts";
import type { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { manifestVariants } from "../variants.ts";
import { findKubectl, kubectlFlags, makeNamespace, planeTest, skip } from "./plane.ts";

const NAME = "kubectl apply --dry-run=server accepts every variant of the manifests";

async function applyAll(kubectl: string, plane: ControlPlane, t: Deno.TestContext): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_kubectl_" });
  const connection = kubectlFlags(plane, folder);
  try {
    await makeNamespace(plane, "shop");
    // kubectl then prints a warning for a workload whose pods are not restricted.
    const labels = { "pod-security.kubernetes.io/warn": "restricted" };
    await plane.admin.call("PATCH", "/api/v1/namespaces/shop", { metadata: { labels } });
    for (const values of manifestVariants("shop").filter((_, index) => IS_FULL_RUN || index % 5 === 0)) {
      await t.step(JSON.stringify(values), async () => {
        const options = manifestOptions(values);
        await Deno.writeTextFile(`${folder}/all.yaml`, await manifestYaml(options));
        const apply = ["apply", "--dry-run=server", "-f", `${folder}/all.yaml`, ...connection];
        // Use an empty kubeconfig to avoid touching the user's own clusters.
        const result = await capture(kubectl, apply, { env: { KUBECONFIG: `${folder}/none` }, timeout: 60_000 });
        const permitted = options.discovery !== "dns" || options.lease !== undefined || options.witness !== undefined;
        const lines = result.stdout.trim().split("\n");
        assertEquals({ ok: result.ok, stderr: result.stderr, objects: lines.length }, {
          ok: true,
          stderr: "",
          objects: (permitted ? 6 : 4) + (options.lease === undefined ? 0 : 1) +
            (options.networkPolicy === "none" ? 0 : 1) + (options.maxReplicas === undefined ? 0 : 1),
        });
      });
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const kubectl = await findKubectl();
if (kubectl instanceof Error) skip(NAME, kubectl);
else planeTest(NAME, (plane, t) => applyAll(kubectl, plane, t));
