import { assertEquals, assertThrows } from "@std/assert";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { FINE, listOf, objectsOf, workloadOf } from "./manifest_objects.ts";

Deno.test("--former-lock names the lock to the pods, and grants them that one object", async () => {
  const cases = [
    ["lease/old", "lease/old:15s", "coordination.k8s.io", "leases"],
    ["endpoints/old:1m", "endpoints/old:60s", "", "endpoints"],
  ];
  for (const [formerLock, variable, group, resource] of cases) {
    const objects = await objectsOf({ witness: true, formerLock });
    const [{ env }] = workloadOf(objects).spec.template.spec.containers;
    assertEquals(env.find(({ name }) => name === "DEMOCRACY_FORMER_LOCK")?.value, variable);
    assertEquals(objects.Role?.rules, [
      { apiGroups: [group], resources: [resource], resourceNames: ["old"], verbs: ["get", "create", "update"] },
    ]);
  }
});

Deno.test("Helm, Flux and Argo CD spare exactly the objects that go with --former-lock", async () => {
  const idOf = ({ kind, metadata }) => `${kind}/${metadata.name}`;
  const staying = (await listOf({ witness: true })).map(idOf);
  const spared = {
    "helm.sh/resource-policy": "keep",
    "kustomize.toolkit.fluxcd.io/prune": "disabled",
    "argocd.argoproj.io/sync-options": "PruneLast=true",
  };
  for (const formerLock of ["lease/old", "endpoints/locks/old"]) {
    for (const object of await listOf({ witness: true, namespace: "shop", formerLock })) {
      assertEquals(object.metadata.annotations, staying.includes(idOf(object)) ? undefined : spared, idOf(object));
    }
  }
});

Deno.test("a former lock in another namespace gets its Role there, and may have the witness's name", async () => {
  const { Role, RoleBinding } = Object(
    await objectsOf({ witness: true, namespace: "shop", formerLock: "lease/locks/app" }),
  );
  assertEquals([Role.metadata.namespace, RoleBinding.metadata.namespace], ["locks", "locks"]);
  assertEquals(RoleBinding.roleRef.name, Role.metadata.name);
  assertEquals(RoleBinding.subjects, [{ kind: "ServiceAccount", name: "app", namespace: "shop" }]);
});

Deno.test("Endpoints can be the former lock if their name or namespace is not the Service's", () => {
  const cases = [
    { formerLock: "endpoints/app", service: "members" },
    { formerLock: "endpoints/locks/app", namespace: "shop" },
  ];
  for (const values of cases) {
    assertEquals(manifestOptions({ ...FINE, witness: true, ...values }).formerLock?.name, "app");
  }
});

Deno.test("--former-lock is refused where the pods could not hold it", () => {
  const cases = [
    [{ formerLock: "old" }, "--former-lock must be lease/NAME"],
    [{ formerLock: "lease/old", witness: false }, "--former-lock needs --witness"],
    [{ formerLock: "lease/app" }, "--witness kubernetes:NAME"],
    [{ formerLock: "lease/shop/app", namespace: "shop" }, "--witness kubernetes:NAME"],
    [{ formerLock: "endpoints/app" }, "another name with --service"],
    [{ formerLock: "endpoints/shop/app", namespace: "shop" }, "another name with --service"],
    [{ formerLock: "endpoints/members", service: "members" }, "another name with --service"],
    [{ formerLock: "lease/app.jobs" }, "--jobs-lease NAME"],
    [{ formerLock: "lease/old", lease: "old" }, "--lease NAME"],
    [{ formerLock: "lease/locks/old" }, "needs --namespace"],
    [{ formerLock: "lease/old", timeout: 5001 }, "--timeout must be at most 5000 ms"],
  ] as const;
  for (const [values, message] of cases) {
    assertThrows(() => manifestOptions({ ...FINE, witness: true, ...values }), UsageError, message);
  }
});
