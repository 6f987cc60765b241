/** Since 0.11.0, a Lease notes to which uid its record of the voters was written, so that a copy does not count. */

import { assert, assertEquals } from "@std/assert";
import * as today from "../../../src/kubernetes/mod.ts";
import { FakeApiServer } from "../../kubernetes/fake/api_server.ts";
import { skipIf } from "../../tools.ts";
import { readFixture } from "./fixtures.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { recordsIn } from "./stores.ts";

const RELEASE = "5212de65";
const CLUSTER = "shop/billing";
const LEASE = "/apis/coordination.k8s.io/v1/namespaces/shop/leases/billing";
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "billing" };
const { signal } = new AbortController();

const why = await whyNoHistory();
const release = why === undefined && await loadRelease(RELEASE, "kubernetes/mod");
const { contents } = readFixture(RELEASE, "records/kubernetes_closed.json");
const [record] = recordsIn(contents, "democracy-witness");

/** The release's record, after that many more writes. */
const textAfter = (writes) => JSON.stringify({ ...record, version: record.version + writes });
const annotationsIn = (api) => Object.keys(api.get(LEASE).metadata.annotations).sort();

function witnessOf({ kubernetes }, api) {
  const { server, serviceAccount } = api.options;
  return kubernetes({ server, serviceAccount, environment: POD, witness: true }).witness;
}

Deno.test("today opens the Lease that 0.11.0 left, but not a copy of it", async () => {
  await using api = await FakeApiServer.start();
  api.put(LEASE, contents.leases[LEASE]);
  assertEquals(await witnessOf(today, api).read(CLUSTER, signal), textAfter(0));
  api.restore(LEASE);
  assertEquals(await witnessOf(today, api).read(CLUSTER, signal), undefined);
});

for (const [title, writer, reader] of [["an upgrade", release, today], ["a rollback", today, release]]) {
  Deno.test(skipIf(why, `after ${title}, 0.11.0 and today tell each other's record from its copy`), async () => {
    await using api = await FakeApiServer.start();
    api.put(LEASE, contents.leases[LEASE]);
    const annotations = annotationsIn(api);
    assert(await witnessOf(writer, api).swap(CLUSTER, textAfter(0), textAfter(1), signal));
    assertEquals(await witnessOf(reader, api).read(CLUSTER, signal), textAfter(1));

    api.restore(LEASE);
    assertEquals(await witnessOf(reader, api).read(CLUSTER, signal), undefined);
    assert(await witnessOf(reader, api).swap(CLUSTER, undefined, textAfter(2), signal));
    assertEquals(await witnessOf(writer, api).read(CLUSTER, signal), textAfter(2), "the copy has its own record now");
    assertEquals(annotationsIn(api), annotations);
  });
}
