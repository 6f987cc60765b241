/** A pod that replaces pods with Kubernetes' lock, and a discovery that tells which members are about to end. */

import assert from "node:assert/strict";
import type { DiscoveryUpdate } from "@polis/democracy";
import { kubernetes, type KubernetesOptions } from "@polis/democracy/kubernetes";

const environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop" };
const pod: KubernetesOptions = { environment, service: "app", server: "https://127.0.0.1:1", witness: true };
for (const formerLock of ["lease/old", "endpoints/default/old:30s"]) {
  assert.equal(kubernetes({ ...pod, formerLock }).id, "app-0");
}
assert.throws(() => kubernetes({ ...pod, formerLock: "lease/app" }), TypeError);

const peer = "127.0.0.1:12345";
({ peers: [peer], terminating: [peer], names: { [peer]: "app-0" } }) satisfies DiscoveryUpdate;
console.log("done");
