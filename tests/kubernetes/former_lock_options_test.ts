import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { startMember } from "../../src/cli/startup/member.ts";
import { readClusterOptions } from "../../src/cli/witness/cluster_options.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { formatFormerLock, formerLockIn } from "../../src/kubernetes/former_lock/choice.ts";
import { kubernetes, kubernetesLease } from "../../src/kubernetes/mod.ts";
import { withFormerLock } from "../../src/options/former_lock.ts";
import { resolveOptions } from "../../src/options/options.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { collecting } from "../../support/harness/logged.ts";
import { inPod, POD, WITH_LOCK } from "./locked_pod.ts";

Deno.test("a former lock is read as people and kubectl write it", () => {
  const meanings = {
    "lease/old": "lease/old:15s",
    " Leases/old\r\n": "lease/old:15s",
    "lease.coordination.k8s.io/1a.example.com": "lease/1a.example.com:15s",
    "ep/old": "endpoints/old:10s",
    "endpoints/default/old:1m30s": "endpoints/default/old:90s",
  };
  for (const [text, meaning] of Object.entries(meanings)) {
    assertEquals(formatFormerLock(formerLockIn(text, "")), meaning);
  }
  for (
    const text of ["old", "configmap/old", "lease/", "lease/../old", "lease//old", "lease/a/b/c", "lease/a?b", true]
  ) {
    assertThrows(() => inPod(text), TypeError, '"formerLock" must be lease/NAME');
  }
  for (const time of ["15", "soon", "", "2h"]) assertThrows(() => inPod(`lease/old:${time}`), RangeError, "1s to 1h");
});

Deno.test("a former lock limits both outages, whichever options follow it", () => {
  const outagesOf = (options) => {
    const { outage, shortOutage } = resolveOptions({ ...inPod("endpoints/old"), ...options }).settings.witness;
    return [outage, shortOutage];
  };
  for (const options of [{}, { outage: 60_000 }, { timeout: 3333 }, { adaptiveOutage: false }]) {
    assertEquals(outagesOf(options), [10_000, 10_000]);
  }
  assertEquals(outagesOf({ outage: 5000 }), [5000, 5000]);
  assertThrows(() => outagesOf({ timeout: 3334 }), RangeError, "a third of the former lock's duration");
  assertThrows(() => outagesOf({ witness: { read() {}, swap() {} } }), TypeError, "only it holds the former lock");
});

Deno.test("a former lock needs the witness, and a name that the members do not use", () => {
  assertThrows(() => kubernetes({ environment: WITH_LOCK }), TypeError, 'needs "witness"');
  assertThrows(() => inPod("lease/app"), TypeError, "--witness kubernetes:NAME");
  assertThrows(() => inPod("lease/shop/app.jobs"), TypeError, "DEMOCRACY_JOBS_LEASE");
  assertThrows(() => inPod("lease/old", { lease: "old" }), TypeError, "--lease NAME");
  const fencing = kubernetesLease({ name: "old", environment: POD });
  assertThrows(() => new Democracy({ ...inPod("lease/old"), fencing }), TypeError, "--lease NAME");
  assertEquals(["endpoints/app", "lease/other/app"].map((text) => traitsOf(inPod(text).witness).formerLock.duration), [
    10_000,
    15_000,
  ]);
});

Deno.test("--ttl and --election-namespace describe the former lock, and a command that does not join leaves it alone", async () => {
  const durationOf = async (values) =>
    traitsOf((await readClusterOptions({ service: "app", witness: true, ...values }, WITH_LOCK)).options.witness)
      .formerLock?.duration;
  assertEquals(await durationOf({ formerLock: "lease/app", ttl: 6000, electionNamespace: "default" }), 6000);
  assertEquals(await durationOf({}), undefined);
  const witness = { kind: "local", name: "app" };
  await assertRejects(() => durationOf({ formerLock: "ep/old", witness }), UsageError, "needs --witness kubernetes");
  const values = { service: "app", witness: true, formerLock: "ep/old", ttl: 2000 };
  await assertRejects(() => startMember(values, POD), RangeError, "former lock's duration, got 1000");
});

Deno.test("a member whose former lock is its Service's Endpoints logs one error, and starts", async () => {
  const errorsOf = async (formerLock) => {
    await using network = memoryNetwork();
    const errors = [];
    const logger = collecting(errors, ["error"]);
    const { witness } = withFormerLock({ witness: network.witness() }, traitsOf(inPod(formerLock).witness).formerLock);
    const member = network.join({ cluster: "shop", source: "10.0.0.1:7000", witness, logger });
    await network.until(() => member.isLeader(), { within: 60_000 });
    return errors;
  };
  for (const text of ["endpoints/app", "endpoints/shop/app"]) {
    const [error, ...others] = await errorsOf(text);
    assertMatch(error, /endpoints\/app .* two leaders\. Keep the Service .* --service NAME/);
    assertEquals(others, []);
  }
  for (const text of ["endpoints/old", "endpoints/default/app"]) assertEquals(await errorsOf(text), []);
});
