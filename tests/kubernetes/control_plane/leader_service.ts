/**
 * The leader's Service, on a real API server.
 *
 * @module
 */

import { assertEquals, assertRejects } from "@std/assert";
import { parseAllDocuments } from "yaml";
import { manifestOptions } from "../../../src/cli/commands/manifest_validation.ts";
import { manifestYaml } from "../../../src/cli/commands/manifests.ts";
import type { ApiRequest } from "../../../src/kubernetes/api_link.ts";
import { SERVICE, SERVICES, SLICE, SteppedRoute } from "../stepped_route.ts";
import type { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { makeNamespace, Mount } from "./plane.ts";

const VALUES = {
  name: "app",
  image: "app:1",
  namespace: "shop",
  leaderService: "leader",
  leaderPort: 8080,
  allowNoSecret: true,
};

export async function checkLeaderService(plane: ControlPlane, t: Deno.TestContext): Promise<void> {
  const { admin } = plane;
  await makeNamespace(plane, "shop");
  for (const document of parseAllDocuments(await manifestYaml(manifestOptions(VALUES)))) {
    const object = document.toJS();
    if (!/^(?:Service|Role)/u.test(object.kind)) continue;
    const api = object.apiVersion === "v1" ? "/api/v1" : `/apis/${object.apiVersion}`;
    await admin.call("POST", `${api}/namespaces/shop/${object.kind.toLowerCase()}s`, object);
  }
  const mount = await Mount.make(plane, "shop");
  const writes: ApiRequest[] = [];
  const podAt = (name: string, ip: string): SteppedRoute => {
    const pod = new SteppedRoute({ server: plane.url, serviceAccount: mount.folder }, { name, ip, node: "node1" });
    const request = pod.client.request.bind(pod.client);
    pod.client.request = (call) => (call.method && writes.push(call), request(call));
    return pod;
  };
  const routed = async () => {
    const { endpoints, ports } = await admin.call("GET", SLICE);
    return `${endpoints?.flatMap(({ addresses }) => addresses)} ${ports?.map(({ name, port }) => `${name}:${port}`)}`;
  };
  using first = podAt("app-0", "10.0.0.7");
  using second = podAt("app-1", "10.0.0.8");
  try {
    await t.step("the first leader creates the slice, and writes no more", async () => {
      // The server's authorizer learns of a new Role a moment later.
      for (let wait = await first.lead(1); wait < 10_000; wait = await first.check());
      assertEquals(await routed(), "10.0.0.7 leader:8080");
      writes.splice(2);
      await first.check();
      assertEquals(writes.map(({ method }) => method), ["PATCH", "PUT"]);
    });
    await t.step("its late writes change nothing after its successor's", async () => {
      await second.lead(2);
      const [create, write] = writes;
      await first.client.request(create!);
      await assertRejects(() => first.client.request(write!), Error, "has been modified");
      assertEquals(await routed(), "10.0.0.8 leader:8080");
    });
    await t.step("a leader follows a Service that is created anew, and mends a missing slice", async () => {
      await admin.call("DELETE", SERVICE);
      const service = { metadata: { name: "leader" }, spec: { ports: [{ port: 80, targetPort: 81 }] } };
      const { metadata: { uid } } = await admin.call("POST", SERVICES, service);
      await second.check();
      assertEquals((await admin.call("GET", SLICE)).metadata.ownerReferences.map((owner) => owner.uid), [uid]);
      await admin.call("DELETE", SLICE);
      await second.check();
      const count = writes.length;
      await second.check();
      assertEquals([await routed(), writes.length, second.lines], ["10.0.0.8 :81", count, []]);
    });
    await t.step("a pod with IPv6 serves a headless Service", async () => {
      for (const path of [SERVICE, SLICE]) await admin.call("DELETE", path);
      await admin.call("POST", SERVICES, { metadata: { name: "leader" }, spec: { clusterIP: "None" } });
      using third = podAt("app-2", "fd00::9");
      await third.lead(3);
      const count = writes.length;
      await third.check();
      assertEquals([(await admin.call("GET", SLICE)).endpoints[0].addresses, writes.length], [["fd00::9"], count]);
    });
  } finally {
    await mount.remove();
  }
}
