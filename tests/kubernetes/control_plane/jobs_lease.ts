/**
 * The jobs' Lease, on a real API server.
 *
 * @module
 */

import { assertEquals, assertRejects } from "@std/assert";
import { PermissionError, WitnessError } from "../../../src/base/errors.ts";
import { LIMITS } from "../../../src/base/limits.ts";
import { manifestOptions } from "../../../src/cli/commands/manifest_validation.ts";
import type { Witness } from "../../../src/contracts/witness.ts";
import { at } from "../../../src/kubernetes/json.ts";
import { STORE_LIMITS } from "../../../src/kubernetes/limits.ts";
import { manifests } from "../../../src/kubernetes/manifests/manifests.ts";
import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { annotationOf } from "../../../src/kubernetes/annotated_lease.ts";
import { checkWitness } from "../../../src/testing/mod.ts";
import { largestRecord } from "../largest_record.ts";
import { FINE } from "../manifest_objects.ts";
import type { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { LEASES, makePodAccess, type Mount } from "./plane.ts";

const { signal } = new AbortController();

export async function checkJobsLease(plane: ControlPlane, t: Deno.TestContext): Promise<void> {
  const role = manifests(manifestOptions({ ...FINE, witness: true })).find(({ kind }) => kind === "Role");
  const generated = at(role?.toJSON(), "rules") as typeof LEASES[];
  const mounts: Mount[] = [];
  /** Returns a function that makes the witness of another member. */
  const membersIn = async (POD_NAMESPACE: string, rules = generated): Promise<() => Witness> => {
    const mount = await makePodAccess(plane, POD_NAMESPACE, rules);
    mounts.push(mount);
    const environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE };
    const api = { server: plane.url, serviceAccount: mount.folder, environment };
    return () => kubernetes({ service: "app", witness: true, ...api }).witness!;
  };
  try {
    await t.step("keeps the contract with the generated Role", async () => {
      const member = await membersIn("jobs");
      await checkWitness(member().jobs!, { second: member().jobs! });
    });
    await t.step("takes the most and the largest jobs from 20 members at once", async () => {
      const member = await membersIn("many");
      const stores = Array.from({ length: 20 }, () => member().jobs!);
      const keys = Array.from({ length: LIMITS.jobs }, (_, index) => `job-${index}`);
      const textOf = (key: string, round: number): string => largestRecord(`${key} ${round}`);
      for (const round of [0, 1]) {
        const swaps = keys.map((key, index) =>
          stores[index % 20]!.swap(key, round === 0 ? undefined : textOf(key, 0), textOf(key, round), signal)
        );
        assertEquals(new Set(await Promise.all(swaps)), new Set([true]));
      }
      const texts = await Promise.all(keys.map((key) => stores[0]!.read(key, signal)));
      assertEquals(texts, keys.map((key) => textOf(key, 1)));
    });
    await t.step("is full at a size that the server still accepts", async () => {
      const store = (await membersIn("full"))().jobs!;
      const text = "x".repeat(STORE_LIMITS.annotationBytes - annotationOf("key").length);
      assertEquals(await store.swap("key", undefined, text, signal), true);
      await assertRejects(() => store.swap("key", text, `${text}x`, signal), WitnessError, "is full");
    });
    await t.step("is named in the error if the Role has only the voters' Lease, which still works", async () => {
      const witness = (await membersIn("old", [LEASES]))();
      await assertRejects(() => witness.jobs!.read("key", signal), PermissionError, 'resourceNames: ["app.jobs"]');
      assertEquals(await witness.swap("key", undefined, "text", signal), true);
    });
  } finally {
    await Promise.all(mounts.map((mount) => mount.remove()));
  }
}
