/** A member needs a `cluster` before it keeps records where another service may keep its own. */

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { kubernetes, kubernetesStore } from "../../src/kubernetes/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { local, postgres, redis } from "../../src/witness/mod.ts";
import { FakeApiServer } from "../kubernetes/fake/api_server.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import { quiet } from "../../support/harness/members.ts";

const ALONE = { source: "127.0.0.1:0", peers: [], isolation: "none", broadcast: false, logger: quiet };
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const ADVICE = /"cluster" must be set.*set it to "democracy".*own name.*stop all members/u;
const daily = (member, options) => schedule(member, "report", "0 3 * * *", () => {}, options);

Deno.test("a job of a member without a cluster is refused as it is declared", async () => {
  const store = mapStore();
  await using fixed = new Democracy(ALONE);
  await using witnessed = new Democracy({ ...ALONE, witness: mapStore() });
  for (const [member, options] of [[fixed, { store }], [witnessed, {}]]) {
    assertMatch(assertThrows(() => daily(member, options), TypeError).message, ADVICE);
    assertMatch(assertThrows(() => runOnce(member, "migration", () => {}, options), TypeError).message, ADVICE);
    assertEquals(await jobAdmin(member).list(), []);
  }
  assertEquals(store.texts.size, 0);
});

Deno.test("a witness of this package needs a cluster beside peers too", () => {
  const stores = [postgres("postgres://127.0.0.1:1/app"), redis({ isOpen: false, eval() {} }), local("app").witness];
  for (const witness of stores.flatMap((store) => [store, { ...store, read() {} }])) {
    assertMatch(assertThrows(() => new Democracy({ ...ALONE, witness }), TypeError).message, ADVICE);
  }
});

Deno.test("the default name is enough if it is set, and a Lease needs none", async () => {
  await using api = await FakeApiServer.start();
  const pod = { server: api.options.server, serviceAccount: api.options.serviceAccount, environment: POD };
  const setUps = [
    [{ cluster: "democracy" }, { store: mapStore() }],
    [{}, { store: kubernetesStore(pod) }],
    [{ witness: kubernetes({ ...pod, witness: true }).witness }, {}],
  ];
  for (const [own, options] of setUps) {
    await using member = new Democracy({ ...ALONE, ...own });
    await daily(member, options).stop();
  }
});

Deno.test("a fake and a member of a memory network need no name", async () => {
  const witness = postgres("postgres://127.0.0.1:1/app");
  await using network = memoryNetwork();
  await using fake = new FakeDemocracy({ witness });
  for (const member of [fake, ...network.cluster(1, { witness })]) await daily(member, { store: mapStore() }).stop();
});
