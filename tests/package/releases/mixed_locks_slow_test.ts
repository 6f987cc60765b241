/**
 * What members of a release and of today hold in turn during an upgrade: the former lock, the leader's EndpointSlice, and
 * the fence's locks in Postgres.
 */

import { assertEquals } from "@std/assert";
import { kindOf, withKind } from "../../../src/contracts/failure_kind.ts";
import { fence } from "../../../src/fence/mod.ts";
import { holderOf } from "../../../src/host/holder.ts";
import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { outageCapOf } from "../../../src/options/former_lock.ts";
import { traitsOf, withTraits } from "../../../src/contracts/store_traits.ts";
import { altered, leads, openDatabase } from "../../fence/support.ts";
import { FakeApiServer } from "../../kubernetes/fake/api_server.ts";
import { SERVICE, SLICE, SteppedRoute } from "../../kubernetes/stepped_route.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { Stores, whyNo } from "./stores.ts";

const RELEASE = "2ec2b144";
const LOCK = "/apis/coordination.k8s.io/v1/namespaces/shop/leases/old";
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const OWN_LOCKS = `
  SELECT concat_ws(' ', classid, objid, objsubid, mode) AS lock FROM pg_locks
  WHERE locktype = 'advisory' AND pid = pg_backend_pid() ORDER BY lock`;

const why = await whyNoHistory();

Deno.test(skipIf(why, "0.5.0 and today renew each other's hold of the former lock"), async () => {
  const release = await loadRelease(RELEASE, "kubernetes/mod");
  await using api = await FakeApiServer.start();
  api.put(LOCK, { spec: {} });
  const { server, serviceAccount } = api.options;
  const holds = [];
  for (const setUp of [release.kubernetes, kubernetes, release.kubernetes]) {
    const { witness } = setUp({ server, serviceAccount, environment: POD, witness: true, formerLock: "lease/old" });
    // It rejects if it takes the holder for an old pod.
    await witness.read("app", new AbortController().signal);
    const { holderIdentity, acquireTime, leaseTransitions } = api.get(LOCK).spec;
    holds.push([holderIdentity, acquireTime, leaseTransitions]);
  }
  assertEquals(holds, [1, 2, 3].map((renewals) => ["democracy/shop/app", holds[0][1], renewals]));
});

Deno.test(skipIf(why, "a renewal by 0.5.0 keeps the gap of today's takeover"), async () => {
  const release = await loadRelease(RELEASE, "kubernetes/mod");
  await using api = await FakeApiServer.start();
  const renewTime = "2020-01-01T03:00:00.000000Z";
  api.put(LOCK, { spec: { holderIdentity: "", renewTime } });
  const { server, serviceAccount } = api.options;
  const witnesses = [kubernetes, release.kubernetes, kubernetes].map((setUp) =>
    setUp({ server, serviceAccount, environment: POD, witness: true, formerLock: "lease/old" }).witness
  );
  for (const witness of witnesses) await witness.read("app", new AbortController().signal);
  assertEquals(traitsOf(witnesses[2]).formerLock.gapStart(), Date.parse(renewTime));
});

Deno.test(skipIf(why, "0.6.0 and today read the gap of each other's takeover"), async () => {
  const [old, today] = [await loadRelease("7a7a5afd", "kubernetes/mod", "options/store_traits"), {
    kubernetes,
    traitsOf,
  }];
  for (const versions of [[old, today], [today, old]]) {
    await using api = await FakeApiServer.start();
    const renewTime = "2020-01-01T03:00:00.000000Z";
    api.put(LOCK, { spec: { holderIdentity: "", renewTime } });
    const { server, serviceAccount } = api.options;
    for (const { kubernetes, traitsOf } of versions) {
      const { witness } = kubernetes({
        server,
        serviceAccount,
        environment: POD,
        witness: true,
        formerLock: "lease/old",
      });
      await witness.read("app", new AbortController().signal);
      assertEquals(traitsOf(witness).formerLock.gapStart(), Date.parse(renewTime));
    }
  }
});

Deno.test(skipIf(why, "0.6.0 and today take over each other's EndpointSlice"), async () => {
  const release = await loadRelease("7a7a5afd", "kubernetes/api_client", "kubernetes/leader_service/route");
  for (const order of [["old", "today", "old"], ["today", "old", "today"]]) {
    await using api = await FakeApiServer.start();
    api.put(SERVICE, { metadata: { name: "leader" }, spec: { ports: [{ port: 80 }] } });
    for (const [index, name] of order.entries()) {
      const [token, ip] = [index + 1, `127.0.0.${index + 1}`];
      using pod = new SteppedRoute(api.options, { name, ip }, name === "old" ? release : undefined);
      await pod.lead(token);
      assertEquals(pod.lines, []);
      const { endpoints, metadata } = api.get(SLICE);
      assertEquals(endpoints.map(({ targetRef, addresses }) => [targetRef.name, ...addresses]), [[name, ip]]);
      assertEquals(metadata.annotations["democracy.polis/token"], String(token));
    }
  }
});

Deno.test(
  skipIf(why, "a member and a witness from different releases share the former lock, the attachment and a split"),
  async () => {
    const [release, seams, locks] = await Promise.all(
      ["kubernetes/mod", "host/seams", "options/former_lock"].map((name) => loadRelease(RELEASE, name)),
    );
    const options = { server: "https://127.0.0.1:1", environment: POD, witness: true, formerLock: "lease/old" };
    assertEquals(outageCapOf(release.kubernetes(options).witness, 1000), 15_000);
    assertEquals(locks.outageCapOf(kubernetes(options).witness, 1000), 15_000);
    assertEquals([kindOf(seams.asSplit(new Error())), seams.isSplit(withKind(new Error(), "split"))], ["split", true]);
    const attach = () => Promise.resolve();
    assertEquals([traitsOf(seams.withAttach({}, attach)).attach, seams.attachOf(withTraits({}, { attach }))], [
      attach,
      attach,
    ]);
  },
);

Deno.test(
  skipIf(why ?? await whyNo("postgres"), "the fence takes the advisory locks that releases look for"),
  async () => {
    await using stores = new Stores();
    await using store = await stores.open("postgres");
    await using db = openDatabase(store.address.url);
    // Since 0.6.0, one row in 2048 has an inverted key for its second mark. "cluster-110" has such a row.
    for (const [commit, cluster] of [[RELEASE, "democracy"], ["7a7a5afd", "cluster-110"]]) {
      const release = await loadRelease(commit, "fence/mod");
      const [first] = await leads(1);
      const lead = altered(first, { identity: { ...holderOf(first).identity, cluster } });
      await db.commit(lead);
      const locksOf = async (fence) => {
        await using tx = await db.begin();
        await fence(tx, lead);
        return (await db.rows(OWN_LOCKS, tx)).map(({ lock }) => lock);
      };
      const [expected, taken] = [await locksOf(release.fence), await locksOf(fence)];
      assertEquals(expected.length, 4, "the row, the queue, and the two marks of a session that may be ended");
      assertEquals(taken, expected, commit);
    }
  },
);
