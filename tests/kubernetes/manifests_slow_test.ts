import { assert, assertEquals, assertMatch, assertStringIncludes, assertThrows } from "@std/assert";
import { parse } from "yaml";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { manifestYaml } from "../../src/cli/commands/manifests.ts";
import type { Values } from "../../src/cli/settings/settings.ts";
import { at, listAt } from "../../src/kubernetes/json.ts";
import { CLUSTER_SIZE } from "../../src/kubernetes/labels.ts";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { manifests } from "../../src/kubernetes/manifests/manifests.ts";
import { capture, ROOT } from "../../support/base/process.ts";
import { runCli } from "../../support/harness/command.ts";
import { FINE, listOf, type Objects, objectsOf, workloadOf } from "./manifest_objects.ts";
import { manifestVariants } from "./variants.ts";

Deno.test("every variant of the manifests fits its schema", () => {
  for (const values of manifestVariants("shop")) assert(manifests(manifestOptions(values)).length >= 4);
});

Deno.test("manifests that do not fit their schema are refused", () => {
  assertThrows(() => manifests({ ...manifestOptions(FINE), replicas: "3" as unknown as number }));
});

Deno.test("the Role allows what is needed and no more", async () => {
  const endpointSlices = { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list", "watch"] };
  const leases = { apiGroups: ["coordination.k8s.io"], resources: ["leases"] };
  assertEquals((await objectsOf()).Role?.rules, [endpointSlices]);
  for (const [lease, name] of [[true, "app"], ["jobs", "jobs"]]) {
    assertEquals((await objectsOf({ discovery: "dns", lease })).Role?.rules, [
      { ...leases, resourceNames: [name, "app.jobs"], verbs: ["get", "create", "update"] },
    ]);
  }
  const dns = await objectsOf({ discovery: "dns" });
  const mounts = (objects: Objects): unknown => workloadOf(objects).spec.template.spec.automountServiceAccountToken;
  assertEquals([mounts(dns), mounts(await objectsOf())], [false, undefined]);
  assertEquals([dns.Role, dns.RoleBinding, dns.ServiceAccount.automountServiceAccountToken], [
    undefined,
    undefined,
    false,
  ]);
});

Deno.test("the Service is headless, lists pods that are not ready, and selects the pods", async () => {
  for (const workload of ["statefulset", "deployment"]) {
    const objects = await objectsOf({ workload, port: 7 });
    const { spec } = objects.Service;
    assertEquals([spec.clusterIP, spec.publishNotReadyAddresses], ["None", true]);
    const { template, selector } = workloadOf(objects).spec;
    const { labels } = template.metadata;
    assertEquals(spec.selector, labels);
    assertEquals(selector.matchLabels, labels);
    assertEquals(objects.PodDisruptionBudget.spec.selector.matchLabels, labels);
  }
});

Deno.test("there is a NetworkPolicy only on request, and only the one for an open namespace opens TCP", async () => {
  const specOf = async (networkPolicy?: string): Promise<unknown> =>
    (await objectsOf({ networkPolicy, port: 7 })).NetworkPolicy?.spec;
  const podSelector = workloadOf(await objectsOf()).spec.selector;
  const [members, ports] = [[{ podSelector }], [{ protocol: "UDP", port: 7 }]];
  const closed = { podSelector, policyTypes: ["Ingress"], ingress: [{ from: members, ports }] };
  assertEquals([await specOf(), await specOf("none")], [undefined, undefined]);
  assertEquals(await specOf("default-deny-ingress"), closed);
  assertEquals(await specOf("default-deny-all"), {
    ...closed,
    policyTypes: ["Ingress", "Egress"],
    egress: [{ to: members, ports }],
  });
  assertEquals(await specOf("open-namespace"), {
    ...closed,
    ingress: [...closed.ingress, { ports: [{ protocol: "TCP" }] }],
  });
});

Deno.test("a policy that shuts in the pods causes a warning", async () => {
  const cases: readonly [readonly string[], RegExp][] = [
    [[], /^$/],
    [["--network-policy=default-deny-ingress", "--leader-service=db", "--leader-port=80"], /db reach TCP port 80\n$/],
    [["--network-policy=default-deny-all"], /^[^\n]*must let the pods reach the API server\n$/],
    [["--network-policy=default-deny-all", "--discovery=dns", "--lease"], /reach DNS and the API server\n$/],
  ];
  await Promise.all(cases.map(async ([flags, warning]) => {
    const { code, stderr } = await runCli([
      "manifests",
      "--name=app",
      "--image=app:1",
      "--witness=false",
      "--secret-name=s",
      ...flags,
    ]);
    assertEquals(code, 0);
    assertMatch(stderr, warning);
  }));
});

Deno.test("the budget also covers unready pods, because they may vote", async () => {
  const { PodDisruptionBudget: { spec } } = await objectsOf();
  assertEquals<unknown>(spec, { maxUnavailable: 1, selector: spec.selector });
});

Deno.test("the update strategy changes no immutable field of a StatefulSet", async () => {
  const rolling = workloadOf(await objectsOf()).spec;
  assertEquals([at(rolling, "podManagementPolicy"), at(rolling, "updateStrategy", "type")], [
    "Parallel",
    "RollingUpdate",
  ]);
  assertEquals<unknown>(workloadOf(await objectsOf({ updateStrategy: "on-delete" })).spec, {
    ...rolling,
    updateStrategy: { type: "OnDelete" },
  });
});

Deno.test("a pod of the manifests has the environment that a member needs", async () => {
  const pace = { interval: 400, timeout: 2000 };
  const objects = await objectsOf({ port: 7, replicas: 5, discovery: "dns", secretName: "app-secret", ...pace });
  const [container] = workloadOf(objects).spec.template.spec.containers;
  const fields: Record<string, string> = {
    "metadata.name": "app-0",
    "status.podIP": "10.0.0.7",
    "metadata.namespace": "shop",
  };
  const environment = Object.fromEntries(
    container.env.map(({ name, value, valueFrom }) => [
      name,
      value ?? fields[valueFrom?.fieldRef?.fieldPath ?? ""],
    ]),
  );
  const { DEMOCRACY_SECRET_FILE: path, ...others } = environment;
  const { source, id, cluster, clusterSize, interval, timeout } = kubernetes({ environment: others });
  assertEquals({ source, id, cluster, clusterSize, interval, timeout }, {
    source: "10.0.0.7:7",
    id: "app-0",
    cluster: "shop/app",
    clusterSize: 5,
    ...pace,
  });
  const [mount] = container.volumeMounts ?? [];
  const [volume] = workloadOf(objects).spec.template.spec.volumes ?? [];
  assertEquals(`${mount?.mountPath}/${volume?.secret.items[0].path}`, path);
  assertEquals([volume?.secret.secretName, mount?.name], ["app-secret", volume?.name]);
});

Deno.test("the probes ask whether the process is well, and whether the member has joined and may vote", async () => {
  const [container] = workloadOf(await objectsOf()).spec.template.spec.containers;
  const { startupProbe, livenessProbe, readinessProbe } = container;
  const paths = [startupProbe, livenessProbe, readinessProbe].map((probe) => probe?.httpGet.path);
  assertEquals(paths, ["/healthz", "/healthz", "/readyz"]);
});

Deno.test("the namespace appears only if requested", async () => {
  const yaml = await manifestYaml(manifestOptions({ ...FINE, lease: true }));
  assertEquals(yaml.match(/namespace: .*/gu), null);
  const { RoleBinding, Lease } = await objectsOf({ lease: true, namespace: "shop" });
  assertEquals([RoleBinding?.subjects[0]?.namespace, Lease?.metadata.namespace], ["shop", "shop"]);
});

Deno.test("the manifests include an empty Lease, which leaves the tokens alone when applied again", async () => {
  assertEquals((await objectsOf()).Lease, undefined);
  const { Lease } = await objectsOf({ lease: "jobs" });
  assertEquals(Lease?.metadata.name, "jobs");
  assertEquals("spec" in Lease!, false);
});

Deno.test("changing the replica count changes no pod if members learn it from their Service", async () => {
  const [three, five] = [await objectsOf(), await objectsOf({ replicas: 5 })];
  assertEquals(five.Service.metadata.labels[CLUSTER_SIZE], "5");
  assertEquals(workloadOf(five).spec.template, workloadOf(three).spec.template);
  for (const values of [{ discovery: "dns" }, { replicas: 10 }, { voters: 3 }]) {
    const objects = await objectsOf(values);
    assertEquals(objects.Service.metadata.labels[CLUSTER_SIZE], undefined);
    const [{ env }] = workloadOf(objects).spec.template.spec.containers;
    assertEquals(env.find(({ name }) => name === "CLUSTER_SIZE")?.value, String(values.replicas ?? 3));
  }
});

Deno.test("rollout delay grows with discovery latency, and the grace period with the timeout", async () => {
  const settling = async (values: Values): Promise<number> => workloadOf(await objectsOf(values)).spec.minReadySeconds;
  assert(await settling({ discovery: "dns" }) > await settling({}));
  assert(await settling({ workload: "deployment" }) > 0);
  const grace = async (values: Values): Promise<number> =>
    workloadOf(await objectsOf(values)).spec.template.spec.terminationGracePeriodSeconds;
  // With the long timeout, a shard's start and stop take longer than a job's run.
  assertEquals([await grace({}), await grace({ timeout: 60_000 })], [36, 413]);
});

Deno.test("the sidecar is the member, and starts before the application and stops after it", async () => {
  const sidecar = "registry.example/democracy:1";
  const { containers: [app], initContainers } =
    workloadOf(await objectsOf({ sidecar, secretName: "s" })).spec.template.spec;
  const [member] = initContainers!;
  assertEquals([member.image, member.restartPolicy, member.args], [sidecar, "Always", [
    "sidecar",
    "--http=:4040",
  ]]);
  assertEquals(member.readinessProbe?.httpGet.path, "/readyz");
  assert(member.env.some(({ name }) => name === "DEMOCRACY_SERVICE") && member.volumeMounts?.length === 1);
  assertEquals([app.image, app.readinessProbe, app.volumeMounts], [FINE.image, undefined, undefined]);
  assertEquals(app.env.find(({ name }) => name === "ELECTOR_GET_URL")?.value, "http://127.0.0.1:4040/");
});

Deno.test("a pod declares the resources that a quota requires", async () => {
  const { containers, initContainers } =
    workloadOf(await objectsOf({ sidecar: "registry.example/democracy:1" })).spec.template.spec;
  for (const { resources } of [...containers, ...initContainers!]) {
    assertEquals(Object.keys(resources as object), ["requests", "limits"]);
  }
});

Deno.test("--format kustomize writes a base, and warns that an overlay must not move the lock's Role", async () => {
  const folder = await Deno.makeTempDir({ prefix: "democracy_base_" });
  try {
    const flags = ["--name=app", "--image=app:1", "--witness", "--namespace=shop", "--former-lock=lease/locks/old"];
    const { code, stdout, stderr } = await runCli([
      "manifests",
      ...flags,
      "--secret-name=s",
      "--format=kustomize",
      `--output=${folder}`,
    ]);
    assertEquals([code, stdout], [0, ""]);
    assertStringIncludes(stderr, "must stay in the namespace locks");
    const { resources, configurations } = parse(await Deno.readTextFile(`${folder}/kustomization.yaml`));
    for (const file of [...resources, ...configurations]) await Deno.stat(`${folder}/${file}`);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("the pods prefer other nodes and zones, and keep the scheduler's default constraints", async () => {
  const { selector, template: { spec } } = workloadOf(await objectsOf()).spec;
  const terms = listAt(spec, "affinity", "podAntiAffinity", "preferredDuringSchedulingIgnoredDuringExecution");
  assertEquals(terms.map((term) => at(term, "podAffinityTerm")), [
    { topologyKey: "kubernetes.io/hostname", labelSelector: selector },
    { topologyKey: "topology.kubernetes.io/zone", labelSelector: selector },
  ]);
  assertEquals(at(spec, "topologySpreadConstraints"), undefined);
});

Deno.test("an application has an hour to open its port, and the sidecar a minute", async () => {
  for (const [values, seconds] of [[{}, 3600], [{ sidecar: "democracy:1" }, 60]] as const) {
    const { containers, initContainers } = workloadOf(await objectsOf(values)).spec.template.spec;
    const [{ startupProbe }] = initContainers ?? containers;
    assertEquals([at(startupProbe, "periodSeconds"), at(startupProbe, "failureThreshold")], [1, seconds]);
  }
});

Deno.test("with --openshift, a restricted pod names no user or group, and any user can read its secret", async () => {
  const pod = workloadOf(await objectsOf({ openshift: true, secretName: "s" })).spec.template.spec;
  assertEquals(at(pod, "securityContext"), { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } });
  assertEquals(at(pod.volumes?.[0], "secret", "defaultMode"), 0o444);
  assertEquals(at(workloadOf(await objectsOf()).spec.template.spec, "securityContext", "runAsUser"), 10_001);
});

Deno.test("--service renames the Service, and leaves the cluster and its Leases their names", async () => {
  const objects = await objectsOf({
    service: "members",
    witness: true,
    workload: "statefulset",
    discovery: "endpoints",
  });
  const { spec } = workloadOf(objects);
  assertEquals([objects.Service.metadata.name, at(spec, "serviceName")], ["members", "members"]);
  const grants = listAt(objects.Role, "rules").map((rule) => at(rule, "resourceNames"));
  assertEquals(grants, [["members"], ["app", "app.jobs"]]);
  const env = Object.fromEntries(spec.template.spec.containers[0].env.map(({ name, value }) => [name, value]));
  assertEquals(
    [env.DEMOCRACY_SERVICE, env.DEMOCRACY_CLUSTER, env.DEMOCRACY_WITNESS, env.DEMOCRACY_JOBS_LEASE],
    ["members", "$(POD_NAMESPACE)/app", "kubernetes:app", "app.jobs"],
  );
});

Deno.test("a Deployment's pods are never evicted from a node that may only be cut off", async () => {
  assertEquals(
    at(await objectsOf({ workload: "deployment" }), "Deployment", "spec", "template", "spec", "tolerations"),
    [
      { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" },
      { key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute" },
    ],
  );
});

Deno.test("fixed voters cause a warning unless they are chosen, and the manifests are the same", async () => {
  const run = (flags: readonly string[], variables = {}) =>
    runCli(["manifests", "--name=app", "--image=app:1", "--secret-name=s", ...flags], variables);
  const [unchosen, byFlag, byVariable, byVoters] = await Promise.all([
    run([]),
    run(["--witness=false"]),
    run([], { DEMOCRACY_WITNESS: "false" }),
    run(["--voters=3"]),
  ]);
  assertMatch(
    unchosen.stderr,
    /^democracy: The voters are fixed.* add --witness .* --witness=false .* stop all its pods.*\n$/,
  );
  assertEquals([unchosen.code, unchosen.stdout], [0, byFlag.stdout]);
  for (const { code, stderr } of [byFlag, byVariable, byVoters]) assertEquals([code, stderr], [0, ""]);
});

Deno.test("too few replicas cause a warning, and incomplete options for a base are refused", async () => {
  const base = ["manifests", "--name", "app", "--image", "registry.example/app:1", "--secret-name", "s"];
  for (
    const [replicas, warning] of [["1", /With 1 replica no other pod can take over/], [
      "2",
      /With 2 replicas both are needed/,
    ]] as const
  ) {
    const { code, stderr } = await runCli([...base, "--replicas", replicas]);
    assertEquals(code, 0);
    assertMatch(stderr, warning);
    assertEquals(stderr.match(/stop all its pods before you switch to --witness/gu)?.length, 1);
  }
  const { code, stderr } = await runCli([...base, "--format", "kustomize"]);
  assertEquals(code, 2);
  assertStringIncludes(stderr, "--format kustomize and --output go together");
});

Deno.test("a Service's name may begin with a digit, and stays a string if it looks like a number", async () => {
  for (const name of ["3d-shop", "123", "1e3", "0x1f", "0o17", "0b1", "2027-01-02"]) {
    for (const values of [{ name }, { service: name }, { leaderService: name, leaderPort: 80 }]) {
      const services = (await listOf(values)).filter(({ kind }) => kind === "Service");
      assertEquals(services.at(-1)?.metadata.name, name);
    }
  }
});

Deno.test("democracy manifests prints them, by flag, variable and file", async () => {
  const config = await Deno.makeTempFile({ prefix: "democracy_", suffix: ".yaml" });
  try {
    // A member's config file works too. Its `secret` must not be mistaken for the name of a Secret.
    await Deno.writeTextFile(config, 'name: app\nsecret: "a-secret"\nreplicas: 5\nlease: jobs\nwitness: false\n');
    const { code, stdout, stderr } = await runCli(["manifests", "--config", config, "--workload", "deployment"], {
      DEMOCRACY_IMAGE: "registry.example/app:2",
      DEMOCRACY_NETWORK_POLICY: "open-namespace",
      DEMOCRACY_ALLOW_NO_SECRET: "true",
    });
    assertEquals([code, stderr], [0, ""]);
    const expected = { ...FINE, image: "registry.example/app:2", replicas: 5, lease: "jobs", workload: "deployment" };
    assertEquals(stdout, await manifestYaml(manifestOptions({ ...expected, networkPolicy: "open-namespace" })));
  } finally {
    await Deno.remove(config);
  }
});

Deno.test("democracy manifests reports errors, and exits with 2", async () => {
  const { code, stdout, stderr } = await runCli(["manifests", "--name", "app", "--secret", "s"]);
  assertEquals([code, stdout], [2, ""]);
  assertStringIncludes(stderr, "unknown option '--secret'");
});

Deno.test("neither mod.ts nor the Kubernetes entry point loads what only manifests need", async () => {
  const graphOf = async (entry: string): Promise<string> => {
    const { ok, stdout, stderr } = await capture(Deno.execPath(), ["info", "--json", entry]);
    assert(ok, stderr);
    return JSON.parse(stdout).modules.map(({ specifier }: { specifier: string }) => specifier).join("\n");
  };
  assertMatch(await graphOf("src/cli/mod.ts"), /kubernetes-models/);
  const adapter = await graphOf("src/kubernetes/mod.ts");
  assertMatch(adapter, /src\/kubernetes\/lease\.ts/);
  assertEquals(/kubernetes-models|\byaml\b/.test(adapter), false);
  assertEquals(/kubernetes/.test((await graphOf("mod.ts")).replaceAll(ROOT, "")), false);
});

Deno.test("names that YAML 1.1 would take for other types stay strings", async () => {
  for (const namespace of ["no", "on", "y", "0b1", "0o7", "1e3", "2026-01-01", "null"]) {
    const { metadata } = (await objectsOf({ name: "off", namespace })).Service;
    assertEquals([metadata.name, metadata.namespace], ["off", namespace]);
  }
});

Deno.test("the sidecar takes another name only if the application has its name", async () => {
  for (const [name, sidecar] of [["app", "democracy"], ["elector", "democracy"], ["democracy", "elector"]]) {
    const { initContainers, containers } = workloadOf(await objectsOf({ name, sidecar: "image:1" })).spec.template.spec;
    assertEquals([...initContainers, ...containers].map((each) => each.name), [sidecar, name]);
  }
});
