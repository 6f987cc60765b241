/**
 * The witness in a Lease, on a real API server.
 *
 * @module
 */

import { assertEquals, assertRejects } from "@std/assert";
import { PermissionError, WitnessError } from "../../../src/base/errors.ts";
import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { checkWitness } from "../../../src/testing/mod.ts";
import type { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { LEASES, makePodAccess, type Mount } from "./plane.ts";
import { eventually } from "../cluster/eventually.ts";

const { signal } = new AbortController();

export async function checkLeaseWitness(plane: ControlPlane, t: Deno.TestContext): Promise<void> {
  const mounts: Mount[] = [];
  const pathIn = (namespace: string): string => `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/app`;
  const witnessIn = async (POD_NAMESPACE: string, verbs = LEASES.verbs) => {
    const mount = await makePodAccess(plane, POD_NAMESPACE, [{ ...LEASES, verbs }]);
    mounts.push(mount);
    const environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE };
    const api = { server: plane.url, serviceAccount: mount.folder, environment };
    return kubernetes({ service: "app", witness: true, ...api }).witness!;
  };
  try {
    await t.step(
      "keeps the contract with rights on its name only",
      async () => await checkWitness(await witnessIn("one")),
    );
    await t.step("is created once by rivals, and not revived by a swap of a deleted text", async () => {
      const witness = await witnessIn("rivals");
      for (let round = 0; round < 3; round++) {
        const texts = ["a", "b", "c", "d", "e"];
        const wins = await Promise.all(texts.map((text) => witness.swap("key", undefined, text, signal)));
        const text = await witness.read("key", signal);
        assertEquals(texts.filter((_, index) => wins[index]), [text]);
        await plane.admin.call("DELETE", pathIn("rivals"));
        assertEquals(await witness.swap("key", text, "next", signal), false);
      }
    });
    await t.step("is not created by a read", async () => {
      assertEquals(await (await witnessIn("read")).read("key", signal), undefined);
      await assertRejects(() => plane.admin.call("GET", pathIn("read")), Error, "404");
    });
    await t.step("leaves client-go's Lease alone", async () => {
      const witness = await witnessIn("taken");
      const spec = { holderIdentity: "controller-1", leaseDurationSeconds: 15 };
      const lease = await plane.admin.call("PUT", pathIn("taken"), { metadata: { name: "app" }, spec });
      await assertRejects(() => witness.swap("key", undefined, "text", signal), WitnessError, '"controller-1"');
      assertEquals(await plane.admin.call("GET", pathIn("taken")), lease);
    });
    await t.step("does not blame the Role for a quota", async () => {
      const witness = await witnessIn("limited");
      const quotas = "/api/v1/namespaces/limited/resourcequotas";
      const hard = { "count/leases.coordination.k8s.io": "0" };
      await plane.admin.call("POST", quotas, { metadata: { name: "none" }, spec: { hard } });
      // No controller runs that would set the status.
      await plane.admin.call("PATCH", `${quotas}/none/status`, { status: { hard, used: hard } });
      const rehearse = () =>
        plane.admin.request("PUT", `${pathIn("limited")}?dryRun=All`, { metadata: { name: "app" } });
      await eventually("the quota applies", async () => (await rehearse()).status === 403);
      const { message } = await assertRejects(() => witness.swap("key", undefined, "text", signal), PermissionError);
      assertEquals([message.includes("quota: none"), message.includes("Role")], [true, false], message);
    });
    for (const verb of LEASES.verbs) {
      await t.step(`says that "${verb}" is missing`, async () => {
        const witness = await witnessIn(`no-${verb}`, LEASES.verbs.filter((each) => each !== verb));
        await assertRejects(() => witness.read("key", signal), PermissionError, `forbids "${verb}"`);
        await assertRejects(() => witness.swap("key", undefined, "text", signal), PermissionError, `forbids "${verb}"`);
      });
    }
  } finally {
    await Promise.all(mounts.map((mount) => mount.remove()));
  }
}
