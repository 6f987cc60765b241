import { assert, assertEquals, assertMatch } from "@std/assert";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { collecting } from "../../support/harness/logged.ts";

Deno.test("pods without a size are told so, and are shown no count of voters until they get one", async () => {
  await using network = memoryNetwork();
  const environment = { POD_NAME: "app-1", POD_IP: "10.0.0.1", POD_NAMESPACE: "default" };
  const { clusterSize } = kubernetes({ service: "app", server: "https://127.0.0.1:1", environment });
  const addresses = [1, 2, 3].map((host) => `10.0.0.${host}:7`);
  const label = Promise.withResolvers();
  const peers = {
    async *watch() {
      yield { peers: addresses };
      yield { peers: addresses, clusterSize: await label.promise };
    },
  };
  const lines = [];
  const logger = collecting(lines);
  const [pod] = addresses.map((source) => network.join({ source, peers, clusterSize, logger }));
  await network.advance(40_000);
  const { needed, reachable, why } = pod.quorum();
  assertEquals([needed, reachable], [null, 3]);
  assert(lines.length > 0);
  for (const text of [why, ...lines]) assertMatch(text, /number of voters is not known.*CLUSTER_SIZE/u);
  label.resolve(3);
  await network.advance(20_000);
  assertEquals([pod.quorum().needed, pod.quorum().why], [2, null]);
});
