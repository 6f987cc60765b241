import { assertEquals } from "@std/assert";
import { kubernetes, kubernetesPeers } from "../../../src/kubernetes/mod.ts";
import { until } from "../../../support/harness/waiting.ts";
import { Watcher } from "../../../support/harness/watcher.ts";
import { Service } from "../../witness/service.ts";
import { LEASES, makePodAccess, planeTest, putSlice, sliceOf, SLICES } from "./plane.ts";

planeTest("after a restore of etcd, pods follow the Service and have one leader", async (plane) => {
  await using stack = new AsyncDisposableStack();
  const mount = await makePodAccess(plane, "shop", [SLICES, { ...LEASES, resourceNames: ["app", "app.jobs"] }]);
  stack.defer(() => mount.remove());
  const environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop" };
  const api = { service: "app", server: plane.url, serviceAccount: mount.folder, environment };
  await using service = new Service(crypto.randomUUID());
  const startPod = () => service.start({ witness: kubernetes({ witness: true, ...api }).witness });
  await Promise.all([startPod(), startPod()]);
  const restore = await plane.backUp();
  await startPod();

  await using seen = new Watcher(kubernetesPeers({ port: 7, ...api }));
  const assertFollows = async (ip) => {
    await putSlice(plane, "shop", sliceOf("app-x", [{ name: "app-0", ip }]));
    await until(`it sees ${ip}`, () => seen.updates.at(-1)?.[0] === `${ip}:7`);
  };
  // The restored server must not catch up with the watch's version during the test.
  for (let write = 0; write < 500; write++) await assertFollows(`10.1.0.${1 + write % 2}`);
  await restore();
  for (const ip of ["10.1.0.3", "10.1.0.4"]) await assertFollows(ip);
  await startPod();
  await service.works();
  assertEquals(service.migrations, 1);
});
