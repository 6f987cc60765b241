/** A pod whose leader gets the traffic of a Service, and a second member in it that stays out of that. */

import assert from "node:assert/strict";
import { kubernetes, type KubernetesOptions } from "@polis/democracy/kubernetes";

const environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop" };
const pod: KubernetesOptions = { environment, service: "app", server: "https://127.0.0.1:1", witness: true };
assert.equal(kubernetes({ ...pod, leaderService: "app-leader" }).id, "app-0");
assert.equal(kubernetes({ ...pod, leaderService: false }).id, "app-0");
assert.throws(() => kubernetes({ ...pod, leaderService: "app" }), TypeError);
console.log("done");
