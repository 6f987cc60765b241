// Prints each variable that the entry for Kubernetes reads, and what the variables make of the options.
import process from "node:process";
import { kubernetes } from "@polis/democracy/kubernetes";

const POD = {
  ...{ POD_NAME: "app-1", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", CLUSTER_SIZE: "3", DEMOCRACY_SERVICE: "app" },
  ...{ KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: "1" },
};
const SETTINGS = {
  ...{ DEMOCRACY_PORT: "7", DEMOCRACY_LEASE: "app", DEMOCRACY_SECRET: "0123456789abcdef", DEMOCRACY_VOTERS: "3" },
  ...{ DEMOCRACY_DISCOVERY: "endpoints" },
};

// Commit 9639f21 takes the API server from here.
Object.assign(process.env, POD);

for (const [name, variables] of Object.entries({ plain: POD, configured: { ...POD, ...SETTINGS } })) {
  const environment = new Proxy(variables, {
    get(target, variable) {
      if (/^[A-Z_]+$/.test(String(variable))) console.log(`reads ${variable}`);
      return target[variable];
    },
  });
  for (const [option, value] of Object.entries(kubernetes({ environment }))) {
    if (value !== undefined) {
      console.log(`in a ${name} pod sets ${option} to ${typeof value === "object" ? "an object" : value}`);
    }
  }
}
