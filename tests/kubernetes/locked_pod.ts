/** A pod whose Service is "app" in the namespace "shop". */

import { kubernetes } from "../../src/kubernetes/mod.ts";

export const POD = {
  POD_NAME: "app-0",
  POD_IP: "127.0.0.1",
  POD_NAMESPACE: "shop",
  DEMOCRACY_SERVICE: "app",
  KUBERNETES_SERVICE_HOST: "127.0.0.1",
  KUBERNETES_SERVICE_PORT: "1",
};
export const WITH_LOCK = { ...POD, DEMOCRACY_FORMER_LOCK: "lease/old" };
export const inPod = (formerLock, options) => kubernetes({ environment: POD, witness: true, formerLock, ...options });
