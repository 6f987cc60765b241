import { startReplicaSet } from "../../support/harness/mongodb_servers.ts";
import { checkDrivers } from "./mongodb_drivers.ts";
import { serverTest } from "./support.ts";

await serverTest(["mongodb"], "mongodb: further drivers in a replica set", async (t) => {
  await using set = await startReplicaSet(10_000);
  await checkDrivers(t, set, ["6.0.0", "^6.20", "^8"]);
});
