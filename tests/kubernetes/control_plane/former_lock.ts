/**
 * The former lock, on a real API server.
 *
 * @module
 */

import { assertEquals, assertRejects } from "@std/assert";
import { PermissionError } from "../../../src/base/errors.ts";
import { ApiClient } from "../../../src/kubernetes/api_client.ts";
import { gapStartIn, LockObject } from "../../../src/kubernetes/former_lock/lock_object.ts";
import type { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { makePodAccess } from "./plane.ts";

const { signal } = new AbortController();
const by = (holder) => ({ holder, seconds: 15, at: 0 });
const LOCKS = { apiGroups: ["", "coordination.k8s.io"], resources: ["leases", "endpoints"] };

export async function checkFormerLock(plane: ControlPlane): Promise<void> {
  const mount = await makePodAccess(plane, "former", [
    { ...LOCKS, resourceNames: ["old"], verbs: ["get", "create", "update"] },
    { ...LOCKS, resourceNames: ["missing"], verbs: ["get", "update"] },
  ]);
  try {
    const client = new ApiClient({ server: plane.url, serviceAccount: mount.folder });
    for (const kind of ["lease", "endpoints"]) {
      const lock = new LockObject(client, kind, "former", "old");
      await lock.checkRights(signal);
      const missing = await lock.read(signal);
      assertEquals(missing.object, undefined);
      const first = await lock.renew(missing, by("a"), signal);
      assertEquals(await lock.renew(missing, by("b"), signal), undefined);
      assertEquals((await lock.renew(first, by("a"), signal)).holder, "a");
      assertEquals(await lock.renew(first, by("b"), signal), undefined);
      await lock.renew(await lock.read(signal), { ...by("b"), at: 9876, isTakeover: true, oldRenewal: 1234 }, signal);
      assertEquals(gapStartIn(await lock.read(signal)), 1234);
      await assertRejects(
        () => new LockObject(client, kind, "former", "missing").checkRights(signal),
        PermissionError,
      );
    }
  } finally {
    await mount.remove();
  }
}
