import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { parseAllDocuments, stringify } from "yaml";
import { printManifests } from "../../src/cli/commands/manifests.ts";
import type { Values } from "../../src/cli/settings/settings.ts";
import { at, listAt, textAt } from "../../src/kubernetes/json.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { capture } from "../../support/base/process.ts";
import { type Tool, toolTest } from "../tools.ts";
import { type AnyObject, FINE } from "./manifest_objects.ts";

const KUBECTL: Tool = { program: "kubectl", probe: ["kustomize", "--help"], debian: "kubernetes-client" };

/** Builds the base under overlays, the innermost first. Their `resources` are objects of the user's own. */
async function build(
  values: Values,
  ...overlays: readonly { readonly resources?: readonly object[]; readonly [field: string]: unknown }[]
): Promise<readonly AnyObject[]> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_base_" });
  try {
    await printManifests({ ...FINE, secretName: "s", ...values, format: "kustomize", output: `${folder}/0` });
    for (const [below, { resources = [], ...fields }] of overlays.entries()) {
      const overlay = `${folder}/${below + 1}`;
      await Deno.mkdir(overlay);
      await Deno.writeTextFile(`${overlay}/own.yaml`, resources.map((each) => stringify(each)).join("---\n"));
      const kustomization = { resources: [`../${below}`, "own.yaml"], ...fields };
      await Deno.writeTextFile(`${overlay}/kustomization.yaml`, stringify(kustomization));
    }
    const top = `${folder}/${overlays.length}`;
    const { ok, stdout, stderr } = await capture("kubectl", ["kustomize", top], { timeout: 60_000 });
    assertEquals([ok, stderr], [true, ""]);
    return parseAllDocuments(stdout).map((each) => each.toJS());
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

function find(objects: readonly AnyObject[], kind: string, name: string): AnyObject {
  const found = objects.find((each) => each.kind === kind && each.metadata.name === name);
  assert(found, `There is no ${kind} ${name}`);
  return found;
}

/** Returns the variables of a Deployment's first container, as the kubelet resolves them. */
function variablesOf(objects: readonly AnyObject[], name: string): Readonly<Record<string, string | undefined>> {
  const { metadata, spec } = find(objects, "Deployment", name);
  const pod = at(spec, "template", "spec");
  const [container] = [...listAt(pod, "initContainers"), ...listAt(pod, "containers")];
  const variables: Record<string, string | undefined> = {};
  for (const variable of listAt(container, "env")) {
    const from = (field: string): string => String(at(variable, "valueFrom", "configMapKeyRef", field));
    let value = textAt(variable, "value")?.replace(/\$\((\w+)\)/gu, (text, other) => variables[other] ?? text);
    if (at(variable, "valueFrom", "fieldRef", "fieldPath") === "metadata.namespace") value = metadata.namespace;
    if (at(variable, "valueFrom", "configMapKeyRef")) {
      const map = find(objects, "ConfigMap", from("name"));
      assertEquals(map.metadata.namespace, metadata.namespace);
      value = textAt(map, "data", from("key"));
    }
    variables[String(at(variable, "name"))] = value;
  }
  return variables;
}

/** Returns the names in the Role that a RoleBinding gives. */
function grantsOf(objects: readonly AnyObject[], binding: string): readonly string[] | undefined {
  const role = find(objects, "Role", String(find(objects, "RoleBinding", binding).roleRef?.name));
  return role.rules?.flatMap(({ resourceNames = [] }) => resourceNames);
}

function deployment(name: string, variables: Readonly<Record<string, string>>): object {
  const containers = [{ name, env: Object.entries(variables).map(([name, value]) => ({ name, value })) }];
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { template: { spec: { containers } } },
  };
}

await toolTest(KUBECTL, "under nested overlays, the pods' variables and grants follow every object", async () => {
  const leader = { leaderService: "primary", leaderPort: 80 };
  const objects = await build(
    { witness: true, lease: "tokens", discovery: "endpoints", sidecar: "democracy:1", namespace: "first", ...leader },
    { namePrefix: "eu-" },
    { nameSuffix: "-v2", namespace: "shop" },
  );
  const env = variablesOf(objects, "eu-app-v2");
  assertEquals(
    [env.DEMOCRACY_SERVICE, env.DEMOCRACY_WITNESS, env.DEMOCRACY_LEASE, env.DEMOCRACY_JOBS_LEASE],
    ["eu-app-v2", "kubernetes", "eu-tokens-v2", "eu-app.jobs-v2"],
  );
  assertEquals(grantsOf(objects, "eu-app-v2"), ["eu-app-v2", "eu-tokens-v2", "eu-app-v2", "eu-app.jobs-v2"]);
  assertEquals(env.DEMOCRACY_LEADER_SERVICE, find(objects, "Service", "eu-primary-v2").metadata.name);
  assertEquals(grantsOf(objects, "eu-app.leader-service-v2"), ["eu-primary-v2", "eu-primary-v2"]);
  assertEquals(objects.filter(({ kind }) => kind === "Lease").map(({ metadata }) => metadata.name), ["eu-tokens-v2"]);
});

await toolTest(KUBECTL, "an overlay renames no other value that equals one of those names", async () => {
  const own = { DB_NAME: "api", QUEUE: "api.jobs" };
  const rules = [{ apiGroups: [""], resources: ["secrets"], resourceNames: ["api"], verbs: ["get"] }];
  const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", metadata: { name: "reader" }, rules };
  const objects = await build({ name: "api", witness: true }, {
    namePrefix: "eu-",
    resources: [deployment("mailer", own), role],
    patches: [{ patch: stringify(deployment("api", own)) }],
  });
  const { DB_NAME, QUEUE, DEMOCRACY_DISCOVERY, DEMOCRACY_SERVICE } = variablesOf(objects, "eu-api");
  assertEquals([{ DB_NAME, QUEUE }, DEMOCRACY_DISCOVERY, DEMOCRACY_SERVICE], [own, "api", "eu-api"]);
  assertEquals([variablesOf(objects, "eu-mailer"), find(objects, "Role", "eu-reader").rules], [own, rules]);
});

await toolTest(KUBECTL, "an overlay can patch the pods' variables, their annotations and the Role", async () => {
  const add = (path: string, value: unknown): string => JSON.stringify([{ op: "add", path, value }]);
  const rule = { apiGroups: [""], resources: ["configmaps"], resourceNames: ["flags"], verbs: ["get"] };
  const objects = await build({ witness: true }, {
    namePrefix: "eu-",
    resources: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "flags" } }],
    patches: [
      { patch: stringify(deployment("app", { DEMOCRACY_JOBS_LEASE: "cron" })) },
      { target: { kind: "Deployment" }, patch: add("/spec/template/metadata/annotations", { team: "shop" }) },
      { target: { kind: "Role", name: "app" }, patch: add("/rules/-", rule) },
    ],
  });
  const { DEMOCRACY_SERVICE, DEMOCRACY_JOBS_LEASE } = variablesOf(objects, "eu-app");
  assertEquals([DEMOCRACY_SERVICE, DEMOCRACY_JOBS_LEASE], ["eu-app", "cron"]);
  assertEquals(grantsOf(objects, "eu-app"), ["eu-app", "eu-app.jobs", "eu-flags"]);
});

await toolTest(KUBECTL, "every object has the application's label, and a new name rolls the pods", async () => {
  const [before, after] = await Promise.all(
    ["one", "other"].map((leaderService) => build({ witness: true, leaderService, leaderPort: 80 })),
  );
  for (const { kind, metadata } of before) assertEquals(metadata.labels?.["app.kubernetes.io/name"], "app", kind);
  assertNotEquals(find(before, "Deployment", "app").spec, find(after, "Deployment", "app").spec);
});

await toolTest(KUBECTL, "the tokens' Lease stays granted if a patch renames only the Service", async () => {
  const patch = JSON.stringify([{ op: "replace", path: "/metadata/name", value: "peers" }]);
  const objects = await build({ witness: true, lease: true }, { patches: [{ target: { kind: "Service" }, patch }] });
  assertEquals([variablesOf(objects, "app").DEMOCRACY_LEASE, grantsOf(objects, "app")], ["peers", [
    "peers",
    "app.jobs",
  ]]);
});

await toolTest(KUBECTL, "the former lock keeps its name in the pods and in its Role", async () => {
  const objects = await build({ witness: { name: "voters" }, formerLock: "lease/app" }, {
    namePrefix: "eu-",
    resources: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "app" } }],
  });
  const { DEMOCRACY_FORMER_LOCK, DEMOCRACY_WITNESS } = variablesOf(objects, "eu-app");
  assertEquals([DEMOCRACY_FORMER_LOCK, grantsOf(objects, "eu-app.former-lock")], ["lease/app:15s", ["app"]]);
  assertEquals([DEMOCRACY_WITNESS, grantsOf(objects, "eu-app")?.[0]], ["kubernetes:voters", "voters"]);
});

await toolTest(KUBECTL, "the manual's transformer returns the lock's Role to the lock's namespace", async () => {
  const values = { witness: true, namespace: "shop", formerLock: "lease/locks/old" };
  const [overlay] = parseAllDocuments(await docBlock("yaml", "namespace: shop"));
  const objects = await build(values, { ...overlay?.toJS(), namePrefix: "eu-" });
  const [role, binding] = ["Role", "RoleBinding"].map((kind) => find(objects, kind, "eu-app.shop.former-lock"));
  assertEquals([role?.metadata.namespace, binding?.metadata.namespace], ["locks", "locks"]);
  assertEquals(binding?.subjects, [{ kind: "ServiceAccount", name: "eu-app", namespace: "shop" }]);
});

await toolTest(KUBECTL, "with --service, the cluster and the Leases follow an overlay as they do without", async () => {
  for (const lease of [true, false]) {
    const values = { witness: true, service: "members", formerLock: "endpoints/app", lease };
    const objects = await build(values, { namePrefix: "eu-", namespace: "shop" });
    const env = variablesOf(objects, "eu-app");
    assertEquals(
      [env.DEMOCRACY_SERVICE, env.DEMOCRACY_CLUSTER, env.DEMOCRACY_WITNESS, env.DEMOCRACY_JOBS_LEASE],
      ["eu-members", "shop/eu-app", "kubernetes:eu-app", "eu-app.jobs"],
    );
    assertEquals(grantsOf(objects, "eu-app"), ["eu-app", "eu-app.jobs"]);
    assertEquals(objects.some(({ kind }) => kind === "Lease"), lease);
  }
});
