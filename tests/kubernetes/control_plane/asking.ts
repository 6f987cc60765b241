/**
 * `asking.ts BINARIES`: asks members with the variables of the generated manifests. It runs only in a sandbox, where
 * pods can have addresses that the API server accepts, and a service account at the path where a kubelet mounts it.
 */

import { assertEquals, assertMatch } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { mustRun } from "../../../support/base/process.ts";
import { manifestOptions } from "../../../src/cli/commands/manifest_validation.ts";
import { CLUSTER_SIZE } from "../../../src/kubernetes/labels.ts";
import { podTemplate } from "../../../src/kubernetes/manifests/pod_template.ts";
import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { runCli } from "../../../support/harness/command.ts";
import { agreed, quiet } from "../../../support/harness/members.ts";
import { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { POD_NETWORK } from "../../../support/kubernetes/pods/sandbox.ts";
import { LEASES, makePodAccess, putSlice, sliceOf, SLICES } from "./plane.ts";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const READS = [SLICES, { ...LEASES, verbs: ["get"] }];

assertEquals(Deno.pid, 1, "only a sandbox may get another /var/run");
await mustRun("mount", ["-t", "tmpfs", "tmpfs", "/var/run"]);
await Deno.mkdir(ACCOUNT, { recursive: true });
const plane = await ControlPlane.start(JSON.parse(Deno.args[0]));

/** Lists three pods in a namespace of their own, and mounts a service account that may only read. */
async function deploy(namespace, subnet, settings) {
  const mount = await makePodAccess(plane, namespace, [SLICES, LEASES]);
  const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`;
  const metadata = { name: "reader" };
  await plane.admin.call("POST", `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata });
  await plane.admin.call("POST", `${rbac}/roles`, { metadata, rules: READS });
  await plane.admin.call("POST", `${rbac}/rolebindings`, {
    metadata,
    roleRef: { kind: "Role", ...metadata },
    subjects: [{ kind: "ServiceAccount", ...metadata }],
  });
  await Deno.copyFile(plane.certificates.ca, `${ACCOUNT}/ca.crt`);
  await Deno.writeTextFile(`${ACCOUNT}/token`, await plane.admin.token(namespace, "reader"));

  const pods = [0, 1, 2].map((index) => ({ name: `app-${index}`, ip: `${POD_NETWORK}.${subnet}.${index + 1}` }));
  const slice = sliceOf("app", pods);
  await putSlice(plane, namespace, slice);
  const template = podTemplate(
    manifestOptions({ name: "app", image: "app", timeout: 4000, allowNoSecret: true, ...settings }),
    {},
  );
  const given = template.spec.containers[0].env.filter(({ value }) => value !== undefined);
  const environments = pods.map(({ name, ip }) => ({
    ...Object.fromEntries(given.map(({ name, value }) => [name, value])),
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_SERVICE_PORT: String(plane.port),
    POD_NAME: name,
    POD_IP: ip,
    POD_NAMESPACE: namespace,
    DEMOCRACY_SECRET: "the secret of the pods",
  }));
  return {
    slice,
    start: () =>
      environments.map((environment) =>
        new Democracy({ ...kubernetes({ environment, serviceAccount: mount.folder }), logger: quiet, broadcast: false })
      ),
    ask: (...flags) => runCli(["members", ...flags], environments[1]),
  };
}

async function assertNames({ ask }, members, { isMinted = false } = {}) {
  const { id, source, token } = await agreed(members);
  const { code, stdout, stderr } = await ask("--json", "--wait", "30s");
  assertEquals(code, 0, stderr);
  const answer = JSON.parse(stdout);
  assertEquals(answer.leader, { id, source, token: isMinted ? null : token });
  return { ...answer, stderr };
}

const fixed = await deploy("fixed", 1, { witness: false });
// Without a size on the Service, the command cannot tell the members' kind, and asks all the same.
assertMatch((await fixed.ask()).stderr, /^democracy: No member answers/u);
fixed.slice.metadata.labels[CLUSTER_SIZE] = "3";
await putSlice(plane, "fixed", fixed.slice);
const voters = fixed.start();
const listed = await assertNames(fixed, voters);
assertEquals([listed.members.map(({ voter }) => voter), listed.stderr], [[true, true, true], ""]);
await Promise.all(voters.map((member) => member.close()));

const minting = await deploy("minting", 2, { witness: true, lease: "app" });
const empty = await minting.ask();
assertEquals(empty.code, 69);
assertMatch(empty.stderr, /^democracy: The witness has no record .*\ndemocracy: No member answers/u);
const members = minting.start();
const recorded = await assertNames(minting, members, { isMinted: true });
assertEquals([recorded.members.map(({ id }) => id), recorded.stderr], [["app-0", "app-1", "app-2"], ""]);

await plane.stopApiServer();
assertMatch((await assertNames(minting, members, { isMinted: true })).stderr, /Cannot list the peers/u);
Deno.exit(0);
