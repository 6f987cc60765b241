import { assertEquals, assertThrows } from "@std/assert";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { runCli } from "../../support/harness/command.ts";
import { CLUSTER_SIZE } from "../../src/kubernetes/labels.ts";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { resolveOptions } from "../../src/options/options.ts";
import { FINE, objectsOf } from "./manifest_objects.ts";

const FIELDS = {
  "metadata.name": "app-7d4b9-x2x9z",
  "metadata.namespace": "shop",
  "metadata.uid": "0b1e6f0a-5c1d-4a53-9d0e-3f6f0c8a7b21",
  "status.podIP": "127.0.0.1",
};

Deno.test("--witness gives an ordinary Deployment whose pods are the same at any size, and can start", async () => {
  for (const more of [{}, { discovery: "dns" }, { discovery: "endpoints" }, { sidecar: "democracy:1" }]) {
    const values = { witness: true, outage: 30_000, patient: true, ...more };
    const { Deployment: { spec }, Service, Lease, ServiceAccount } = await objectsOf({ ...values, replicas: 1 });
    assertEquals((await objectsOf({ ...values, replicas: 50 })).Deployment.spec.template, spec.template);
    const pod = spec.template.spec;
    assertEquals([spec.replicas, pod.tolerations, Lease, Service.metadata.labels[CLUSTER_SIZE]], [
      1,
      undefined,
      undefined,
      undefined,
    ]);
    assertEquals([ServiceAccount.automountServiceAccountToken, pod.automountServiceAccountToken], [true, undefined]);
    const environment = Object.fromEntries(
      (pod.initContainers ?? pod.containers)[0].env
        .map(({ name, value, valueFrom }) => [name, value ?? FIELDS[valueFrom.fieldRef.fieldPath]]),
    );
    const { witness } = resolveOptions(kubernetes({ server: "https://127.0.0.1:1", environment })).settings;
    assertEquals([witness.place, witness.outage, witness.founding], [FIELDS["metadata.uid"], 30_000, "patient"]);
  }
});

Deno.test("the Role names the witness's Lease once and the jobs' Lease, and the pods are told another name", async () => {
  const cases = [[true, false, ["app", "app.jobs"]], [true, true, ["app", "app.jobs"]], [{ name: "voters" }, true, [
    "app",
    "voters",
    "voters.jobs",
  ]]];
  for (const [witness, lease, resourceNames] of cases) {
    const { Role, Deployment } = await objectsOf({ witness, lease, discovery: "dns" });
    const leases = { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["get", "create", "update"] };
    assertEquals(Role.rules, [{ ...leases, resourceNames }]);
    const { value } = Deployment.spec.template.spec.containers[0].env.find(({ name }) => name === "DEMOCRACY_WITNESS");
    assertEquals(value, witness === true ? "kubernetes" : "kubernetes:voters");
  }
});

Deno.test("an autoscaler owns the number of replicas, and the budget and grace period suit a witness", async () => {
  for (const [workload, kind] of [[undefined, "Deployment"], ["statefulset", "StatefulSet"]]) {
    const objects = await objectsOf({ witness: true, replicas: 2, maxReplicas: 20, timeout: 10_000, workload });
    const { minReplicas, maxReplicas, scaleTargetRef } = objects.HorizontalPodAutoscaler.spec;
    assertEquals([minReplicas, maxReplicas, scaleTargetRef.kind, objects[kind].spec.replicas], [
      2,
      20,
      kind,
      undefined,
    ]);
    const { maxUnavailable, unhealthyPodEvictionPolicy } = objects.PodDisruptionBudget.spec;
    assertEquals([maxUnavailable, unhealthyPodEvictionPolicy], ["25%", "AlwaysAllow"]);
    assertEquals(objects[kind].spec.template.spec.terminationGracePeriodSeconds, 90);
  }
});

Deno.test("--exec has no probes, and a first process that reaps", async () => {
  const { shareProcessNamespace, containers } =
    (await objectsOf({ witness: true, exec: true })).Deployment.spec.template.spec;
  assertEquals([shareProcessNamespace, Object.keys(containers[0]).filter((name) => name.endsWith("Probe"))], [
    true,
    [],
  ]);
});

Deno.test("settings that need a witness or conflict with one are refused", () => {
  const cases = [
    [{ outage: 30_000 }, "--outage needs --witness"],
    [{ maxReplicas: 5 }, "--max-replicas needs --witness"],
    [{ exec: true }, "--exec needs --witness"],
    [{ witness: true, voters: 3 }, "--voters must be left out"],
    [{ witness: true, outage: 5000, timeout: 2000 }, "--outage must be from 6000"],
    [{ witness: true, maxReplicas: 2 }, "--max-replicas must be a whole number from 3"],
    [{ witness: true, exec: true, sidecar: "democracy:1" }, "exclude each other"],
    [{ witness: true, jobsLease: "app" }, "--jobs-lease must name another Lease"],
    [{ jobsLease: "../secrets" }, "--jobs-lease must be"],
    [{ witness: { name: "a..b" } }, "--witness must be"],
    [{ witness: { name: "jobs" }, lease: "jobs", format: "kustomize" }, "another Lease than --lease"],
  ];
  for (const [values, text] of cases) assertThrows(() => manifestOptions({ ...FINE, ...values }), UsageError, text);
});

Deno.test("a single replica with a witness gets no warning", async () => {
  const args = "manifests --name app --image app:1 --witness --replicas 1 --secret-name app".split(" ");
  const { code, stderr } = await runCli(args);
  assertEquals([code, stderr], [0, ""]);
});
