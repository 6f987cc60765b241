import { assert, assertEquals, assertThrows } from "@std/assert";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { FINE, listOf, objectsOf, workloadOf } from "./manifest_objects.ts";

const LEADER = { leaderService: "primary", leaderPort: 8080 };

Deno.test("--leader-service adds a Service without a selector, and grants only that and its slice", async () => {
  const before = new Set((await listOf({})).map(({ kind, metadata }) => `${kind}/${metadata.name}`));
  const added = (await listOf(LEADER)).filter(({ kind, metadata }) => !before.has(`${kind}/${metadata.name}`));
  assertEquals(added.map(({ kind }) => kind), ["Service", "Role", "RoleBinding"]);
  const [service, role, binding] = added;
  assertEquals(service?.metadata.name, "primary");
  assertEquals(service?.spec, { ports: [{ name: "leader", port: 8080, protocol: "TCP", targetPort: 8080 }] });
  assertEquals<unknown>(role?.rules, [
    {
      apiGroups: ["discovery.k8s.io"],
      resources: ["endpointslices"],
      resourceNames: ["primary"],
      verbs: ["get", "create", "patch", "update"],
    },
    { apiGroups: [""], resources: ["services"], resourceNames: ["primary"], verbs: ["get"] },
  ]);
  assertEquals(binding?.roleRef?.name, role?.metadata.name);
  assertEquals(binding?.subjects, [{ kind: "ServiceAccount", name: "app" }]);
});

Deno.test("on OpenShift, the leader may also put a pod's address into that slice", async () => {
  const objects = await listOf({ ...LEADER, openshift: true });
  const { rules } = objects.find(({ kind, metadata }) => kind === "Role" && metadata.name === "app.leader-service");
  const { resources, resourceNames, verbs } = rules.at(-1);
  assertEquals([resources, resourceNames, verbs], [["endpointslices/restricted"], ["primary"], ["create"]]);
});

Deno.test("every kind of member gets the leader's Service, its pod's UID and a token", async () => {
  for (const values of [{ discovery: "dns" }, { sidecar: "democracy:1" }, { witness: true, exec: true }]) {
    const objects = await objectsOf({ ...LEADER, ...values });
    const pod = workloadOf(objects).spec.template.spec;
    const [{ env }] = pod.initContainers ?? pod.containers;
    assertEquals(env.find(({ name }) => name === "DEMOCRACY_LEADER_SERVICE")?.value, "primary");
    assert(env.some(({ name }) => name === "POD_UID"));
    assert(pod.automountServiceAccountToken ?? objects.ServiceAccount.automountServiceAccountToken);
  }
});

Deno.test("--leader-service is refused without a port, and with a name that is taken", () => {
  const cases = [
    [{ leaderPort: undefined }, "--leader-service needs --leader-port"],
    [{ leaderService: undefined }, "--leader-port needs --leader-service"],
    [{ leaderPort: 0 }, "--leader-port must be a whole number"],
    [{ leaderService: "app.leader" }, "--leader-service must be lower-case letters"],
    [{ leaderService: "app" }, "must differ from the name of the members' Service"],
    [{ service: "primary" }, "must differ from the name of the members' Service"],
    [{ witness: { name: "primary" }, format: "kustomize" }, "another Lease than --leader-service"],
    [{ witness: true, formerLock: "endpoints/primary" }, "another name with --leader-service"],
  ] as const;
  for (const [values, message] of cases) {
    assertThrows(() => manifestOptions({ ...FINE, ...LEADER, ...values }), UsageError, message);
  }
});
