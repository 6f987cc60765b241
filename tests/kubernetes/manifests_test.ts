/** The settings of `democracy manifests`, its warnings, and the base that it writes for kustomize. */

import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { parseAllDocuments } from "yaml";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { printManifests } from "../../src/cli/commands/manifests.ts";
import type { Values } from "../../src/cli/settings/settings.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { printedBy } from "../cli/printed.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { FINE } from "./manifest_objects.ts";

Deno.test("an error that advises --witness says to stop a running workload", () => {
  for (const values of [{ maxReplicas: 5 }, { workload: "deployment", replicas: 10 }]) {
    assertThrows(() => manifestOptions({ ...FINE, ...values }), UsageError, "stop all its pods before you switch");
  }
});

Deno.test("invalid settings are reported", () => {
  const wrong: readonly [Values, RegExp][] = [
    [{ image: "x" }, /--name must be lower-case letters, .*got nothing/],
    [{ ...FINE, name: "App" }, /--name .* got "App"/],
    [{ ...FINE, name: "a".repeat(53) }, /--name .* at most 52 characters/],
    [{ name: "app" }, /--image must be the container's image.*got nothing/],
    [{ ...FINE, namespace: "-a" }, /--namespace must be .*got "-a"/],
    [{ ...FINE, service: "a.b" }, /--service must be lower-case letters, .*got "a.b"/],
    [{ ...FINE, replicas: 0 }, /--replicas must be a whole number from 1 to 1025, got 0/],
    [{ ...FINE, probePort: 1.5 }, /--probe-port must be a whole number from 1 to 65535, got 1.5/],
    [{ ...FINE, probePath: "health" }, /--probe-path must start with "\/", got "health"/],
    [{ ...FINE, readyPath: 7 }, /--ready-path must start with "\/", got 7/],
    [{ ...FINE, sidecar: "" }, /--sidecar must be the sidecar's image.*got ""/],
    [{ ...FINE, voters: 4 }, /--voters must be a whole number from 1 to 3, got 4/],
    [{ ...FINE, interval: 5 }, /--interval must be from 10 to 3600000 ms, got 5/],
    [{ ...FINE, timeout: 500 }, /--timeout must be at least 3 times --interval \(200 ms\), got 500 ms/],
    [
      { ...FINE, workload: "deployment", replicas: 10 },
      /A Deployment could never start: of 10 replicas 7 would vote.*--workload statefulset, or --voters 10/,
    ],
    [{ ...FINE, workload: "deployment", voters: 2 }, /A Deployment could never start: of 3 replicas 2 would vote/],
    [{ ...FINE, workload: "job" }, /--workload must be one of statefulset, deployment, got "job"/],
    [{ ...FINE, networkPolicy: true }, /--network-policy must be one of none, open-namespace, .*got true/],
    [{ ...FINE, workload: "deployment", updateStrategy: "on-delete" }, /on-delete needs --workload statefulset/],
    [{ ...FINE, lease: "A B" }, /--lease must be .*got "A B"/],
    [{ ...FINE, allowNoSecret: undefined }, /need --secret-name.* pass --allow-no-secret.* three deploys/],
    [{ ...FINE, allowNoSecret: false, networkPolicy: "open-namespace" }, /need --secret-name/],
    [{ ...FINE, secretName: "a..b" }, /--secret-name must be .*got "a..b"/],
  ];
  for (const [values, message] of wrong) {
    assertMatch(assertThrows(() => manifestOptions(values), UsageError).message, message);
  }
});

Deno.test("each limit of a setting is itself valid", () => {
  const rows = [
    ["name", "a".repeat(52), "a".repeat(53)],
    ["namespace", "a".repeat(63), "a".repeat(64)],
    ["replicas", 1, 0],
    ["replicas", 1025, 1026],
    ["port", 65_535, 65_536],
    ["interval", 10, 9],
    ["timeout", 600, 599],
    ["timeout", 3_600_000, 3_600_001],
    ["replicas", 9, 10, { workload: "deployment" }],
    ["voters", 10, 9, { workload: "deployment", replicas: 10 }],
    ["outage", 3000, 2999, { witness: true }],
    ["maxReplicas", 3, 2, { witness: true }],
    ["timeout", 5000, 5001, { witness: true, formerLock: "lease/old" }],
  ];
  for (const [name, valid, invalid, others] of rows) {
    assertEquals(manifestOptions({ ...FINE, ...others, [name]: valid })[name], valid, name);
    assertThrows(() => manifestOptions({ ...FINE, ...others, [name]: invalid }), UsageError);
  }
});

const print = (values) => printedBy(() => printManifests({ ...FINE, secretName: "s", ...values }));

Deno.test("each risky setting gets one warning, and the others get none", async () => {
  const leader = { leaderService: "db", leaderPort: 80 };
  const rows = [
    [{}],
    [{ witness: false }],
    [{ witness: undefined, voters: 3 }],
    [{ witness: undefined }, /voters are fixed/u],
    [{ witness: false, replicas: 1 }, /1 replica /u],
    [{ witness: false, replicas: 2 }, /2 replicas/u],
    [{ secretName: undefined, networkPolicy: "open-namespace", ...leader }],
    [{ networkPolicy: "default-deny-all" }, /reach the API server$/u],
    [{ networkPolicy: "default-deny-all", discovery: "dns", witness: false }, /reach DNS$/u],
    [{ networkPolicy: "default-deny-ingress", ...leader }, /db reach TCP port 80/u],
    [{ sidecar: "democracy:1", check: "true" }, /needs a shell/u],
    [{ sidecar: "democracy:1", check: "http://127.0.0.1/" }],
    [{ exec: true, check: "true" }],
    [{ check: "true" }, /no effect/u],
    [{ service: "members" }, /Lease "app".*Lease "members"/u],
    [{ namespace: "shop", formerLock: "lease/locks/old" }],
  ];
  for (const [values, warning] of rows) {
    const { code, stdout, stderr } = await print({ witness: true, ...values });
    const lines = stderr.match(/^democracy: .*/gmu) ?? [];
    assertEquals([code, stdout.includes("kind: Service\n"), lines.length], [0, true, warning ? 1 : 0], stderr);
    if (warning) assertMatch(lines[0], warning);
  }
  for (const values of [{ format: "kustomize" }, { output: "base" }]) {
    await assertRejects(() => print(values), UsageError, "go together");
  }
});

/** Returns the documents of each file of a base, and the warnings. */
async function baseOf(values) {
  using folder = temporaryFolder();
  const output = `${folder.cwd}/base`;
  const { stdout, stderr } = await print({ ...values, format: "kustomize", output });
  assertEquals(stdout, "");
  const read = (name) => parseAllDocuments(Deno.readTextFileSync(`${output}/${name}`)).map((each) => each.toJS());
  const files = Object.fromEntries([...Deno.readDirSync(output)].map(({ name }) => [name, read(name)]));
  const [{ nameReference }] = files["references.yaml"];
  /** For each kind, the keys of the ConfigMap that follow its name. */
  const keys = Object.fromEntries(nameReference.map(({ kind, fieldSpecs }) => {
    assertEquals(fieldSpecs.at(-1), { kind: "DemocracyRole", path: "rules/resourceNames" });
    return [kind, fieldSpecs.slice(0, -1).map(({ path }) => path.replace("data/KUSTOMIZED_", ""))];
  }));
  const pod = files["resources.yaml"].find(({ spec }) => spec?.template).spec.template.spec;
  const env = Object.fromEntries(
    (pod.initContainers ?? pod.containers)[0].env.map(({ name, ...rest }) => [name, rest]),
  );
  return { files, kustomization: files["kustomization.yaml"][0], keys, env, stderr };
}

Deno.test("in a base, each name reaches the pods through a key that kustomize renames with its object", async () => {
  const { files, kustomization, keys, env, stderr } = await baseOf({
    witness: true,
    service: "members",
    namespace: "shop",
    sidecar: "democracy:1",
    lease: "tokens",
    leaderService: "db",
    leaderPort: 80,
    formerLock: "lease/locks/old",
  });
  const { resources, configurations, configMapGenerator: [map], patches: [{ target, patch }] } = kustomization;
  assertEquals([resources, configurations], [["resources.yaml", "jobs-lease.yaml"], ["references.yaml"]]);
  assertEquals([map.name, map.namespace, map.literals.map((each) => each.replace("KUSTOMIZED_", ""))], [
    "app.names",
    "shop",
    ["SERVICE=members", "LEADER_SERVICE=db", "LEASE=tokens", "JOBS_LEASE=app.jobs", "CLUSTER=app", "WITNESS=app"],
  ]);
  assertEquals(keys, {
    Service: ["SERVICE", "LEADER_SERVICE"],
    Lease: ["LEASE", "JOBS_LEASE"],
    ServiceAccount: ["CLUSTER", "WITNESS"],
    ConfigMap: [],
    Secret: [],
  });
  assertEquals([env.KUSTOMIZED_WITNESS, env.DEMOCRACY_WITNESS], [
    { valueFrom: { configMapKeyRef: { name: "app.names", key: "KUSTOMIZED_WITNESS" } } },
    { value: "kubernetes:$(KUSTOMIZED_WITNESS)" },
  ]);
  assertEquals(files["jobs-lease.yaml"][0].metadata, {
    name: "app.jobs",
    namespace: "shop",
    annotations: { "config.kubernetes.io/local-config": "true" },
  });
  const roles = files["resources.yaml"].filter(({ rules }) => rules);
  assertEquals(Object.fromEntries(roles.map(({ kind, metadata }) => [metadata.name, kind])), {
    "app": "DemocracyRole",
    "app.leader-service": "DemocracyRole",
    "app.shop.former-lock": "DemocracyFormerLockRole",
  });
  assertEquals([target.kind, JSON.parse(patch)], [
    "(DemocracyRole|DemocracyFormerLockRole)",
    [{ op: "replace", path: "/kind", value: "Role" }],
  ]);
  assertMatch(stderr, /namespace locks/u);
});

Deno.test("in a base, a Lease with the Service's name follows the Service", async () => {
  const { kustomization, keys, env } = await baseOf({ lease: true, jobsLease: false });
  assertEquals([kustomization.resources, env.DEMOCRACY_LEASE], [["resources.yaml"], { value: "$(KUSTOMIZED_LEASE)" }]);
  assertEquals(keys, { Service: ["SERVICE", "LEASE"], ConfigMap: [], Secret: [] });
});
