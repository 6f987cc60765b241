/** Today's pods go on from what a release has stored on a Lease, a former lock and the leader's EndpointSlice. */

import { assertEquals } from "@std/assert";
import { traitsOf } from "../../../../src/contracts/store_traits.ts";
import * as today from "../../../../src/kubernetes/mod.ts";
import { FakeApiServer } from "../../../kubernetes/fake/api_server.ts";
import { SERVICE, SLICE, SteppedRoute } from "../../../kubernetes/stepped_route.ts";
import { skipIf } from "../../../tools.ts";
import { readFixture } from "../fixtures.ts";
import { loadRelease, whyNoHistory } from "../history.ts";
import { recordsIn } from "../stores.ts";

const CLUSTER = "shop/billing";
const LEASE = "/apis/coordination.k8s.io/v1/namespaces/shop/leases/billing";
const LOCK = "/apis/coordination.k8s.io/v1/namespaces/shop/leases/old";
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "billing" };
const { signal } = new AbortController();

const why = await whyNoHistory();

function witnessOf({ kubernetes }, api, formerLock?: string) {
  const { server, serviceAccount } = api.options;
  return kubernetes({ server, serviceAccount, environment: POD, witness: true, formerLock }).witness;
}

Deno.test("the origin that 0.11.0 has noted tells its Lease from a copy", async () => {
  const { contents } = readFixture("5212de65", "records/kubernetes_closed.json");
  const [record] = recordsIn(contents, "democracy-witness");
  await using api = await FakeApiServer.start();
  api.put(LEASE, contents.leases[LEASE]);
  assertEquals(await witnessOf(today, api).read(CLUSTER, signal), JSON.stringify(record));
  api.restore(LEASE);
  assertEquals(await witnessOf(today, api).read(CLUSTER, signal), undefined);
});

Deno.test(skipIf(why, "the hold that 0.5.0 has on a former lock is renewed"), async () => {
  await using api = await FakeApiServer.start();
  api.put(LOCK, { spec: {} });
  const holds = [];
  for (const code of [await loadRelease("2ec2b144", "kubernetes/mod"), today]) {
    // It rejects if it takes the holder for an old pod.
    await witnessOf(code, api, "lease/old").read(CLUSTER, signal);
    const { holderIdentity, acquireTime, leaseTransitions } = api.get(LOCK).spec;
    holds.push([holderIdentity, acquireTime, leaseTransitions]);
  }
  assertEquals(holds, [1, 2].map((renewals) => [`democracy/${CLUSTER}`, holds[0][1], renewals]));
});

Deno.test(skipIf(why, "the gap of a takeover by 0.6.0 is read"), async () => {
  await using api = await FakeApiServer.start();
  const renewTime = "2020-01-01T03:00:00.000000Z";
  api.put(LOCK, { spec: { holderIdentity: "", renewTime } });
  await witnessOf(await loadRelease("7a7a5afd", "kubernetes/mod"), api, "lease/old").read(CLUSTER, signal);
  const witness = witnessOf(today, api, "lease/old");
  await witness.read(CLUSTER, signal);
  assertEquals(traitsOf(witness).formerLock.gapStart(), Date.parse(renewTime));
});

Deno.test(skipIf(why, "the EndpointSlice of 0.6.0 is taken over"), async () => {
  const release = await loadRelease("7a7a5afd", "kubernetes/api_client", "kubernetes/leader_service/route");
  await using api = await FakeApiServer.start();
  api.put(SERVICE, { metadata: { name: "leader" }, spec: { ports: [{ port: 80 }] } });
  for (const [token, code] of [[1, release], [2, undefined]]) {
    const [name, ip] = [`app-${token}`, `127.0.0.${token}`];
    using pod = new SteppedRoute(api.options, { name, ip }, code);
    await pod.lead(token);
    assertEquals(pod.lines, []);
    const { endpoints, metadata } = api.get(SLICE);
    assertEquals(endpoints.map(({ targetRef, addresses }) => [targetRef.name, ...addresses]), [[name, ip]]);
    assertEquals(metadata.annotations["democracy.polis/token"], String(token));
  }
});
