/**
 * Adds the election to a running Deployment with an ordinary Service, by the text of docs/kubernetes/kubernetes.md.
 * No test runs Helm.
 *
 * @module
 */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Json } from "../../../support/kubernetes/admin_client.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import type { Application } from "./application.ts";
import { killLeader, restart } from "./disruptions.ts";
import { IMAGES } from "./images.ts";
import { CRASH, HAND_OVERS, OF_TWO, type Scene } from "./scene.ts";
import { INTERVAL, TIMEOUT } from "./timing.ts";

/** Only the new image has the documented program. In the old one, this is a server without a member. */
const PROGRAM = `if (fs.existsSync("/app/main.mjs")) import("/app/main.mjs");
else {
  http.createServer((_, response) => response.end()).listen(4040);
  process.once("SIGTERM", () => process.exit());
}`;

const metadata = { name: "app" };
const labels = { team: "shop" };
const RBAC = "rbac.authorization.k8s.io";

/** The user's objects, whose names a careless addition would take. The account mounts no token. */
const OWN: readonly Json[] = [
  { apiVersion: "v1", kind: "ServiceAccount", metadata, automountServiceAccountToken: false },
  { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80, targetPort: 4040 }] } },
  {
    apiVersion: `${RBAC}/v1`,
    kind: "Role",
    metadata,
    rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }],
  },
  {
    apiVersion: `${RBAC}/v1`,
    kind: "RoleBinding",
    metadata,
    roleRef: { apiGroup: RBAC, kind: "Role", name: "app" },
    subjects: [{ kind: "ServiceAccount", name: "app" }],
  },
  { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec: { holderIdentity: "another program" } },
];

function deployment(replicas: number, probe: string): Json {
  const container = {
    name: "app",
    image: IMAGES.sidecar,
    command: ["/nodejs/bin/node", "-e", PROGRAM],
    env: [{ name: "DEMOCRACY_TIMEOUT", value: `${TIMEOUT}` }, { name: "DEMOCRACY_INTERVAL", value: `${INTERVAL}` }],
    volumeMounts: [{ name: "secret", mountPath: "/own" }],
    readinessProbe: { httpGet: { path: probe, port: 4040 }, periodSeconds: 1 },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const pod = {
    serviceAccountName: "app",
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [container],
    volumes: [{ name: "secret", emptyDir: {} }],
  };
  const spec = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata, spec };
}

/** Runs the Deployment without an election, then applies the printed text. `probe` is the readiness probe's path. */
function addElection(replicas: number, probe: string): Scene["start"] {
  return async (app) => {
    for (const object of [...OWN, deployment(replicas, probe)]) await app.put(object);
    await app.settled();
    assertEquals(app.events(), [], "the old pods should run no member");
    const readOwn = () => app.shell(`kubectl get ${OWN.map(({ kind }) => kind).join()} app -o yaml`);
    const before = await readOwn();

    const files = {
      "election-role.yaml": await docBlock("yaml", "# election-role.yaml"),
      "election-patch.yaml": await docBlock("yaml", "# election-patch.yaml"),
    };
    await app.shellWith(files, await docBlock("sh", "kubectl create secret generic app-election"));
    await app.settled();
    const settledAt = Date.now();
    const waited = (await app.leader()).at - settledAt;
    assert(waited < 10 * TIMEOUT, `the pods should elect without the long wait, but took ${waited} ms`);

    assertEquals(await readOwn(), before, "the user's other objects should stay as they were");
    const template = await app.shell(`kubectl auth can-i update lease/app-election.jobs \\
        --as=system:serviceaccount:${app.namespace}:app
      kubectl get deployment app -o jsonpath='{.spec.template}'`);
    for (const own of ["DEMOCRACY_TIMEOUT", "/own", "emptyDir", probe]) assertStringIncludes(template, own);
  };
}

async function rollOutAndScale(app: Application): Promise<void> {
  await restart(app);
  for (const replicas of [1, 3]) {
    await app.settled();
    await app.leader();
    await app.scale(replicas);
  }
}

const [OWN_PROBE, IS_READY] = ["/healthz", "/readyz"];
const ROLLED = { play: rollOutAndScale, expected: HAND_OVERS };

const PLAIN: readonly Scene[] = [
  { name: "isReady(), rolled out and scaled", start: addElection(3, IS_READY), ...ROLLED },
  { name: "isReady(), the leader killed", start: addElection(3, IS_READY), play: killLeader, expected: CRASH },
  { name: "rolled out and scaled", start: addElection(3, OWN_PROBE), ...ROLLED },
  {
    name: "of two, the leader killed",
    start: addElection(2, OWN_PROBE),
    play: killLeader,
    expected: OF_TWO,
  },
];

/** The scenes of a Deployment that ran before it had an election. */
export const EXISTING_SCENES: readonly Scene[] = PLAIN.map((scene) => ({
  ...scene,
  name: `existing: ${scene.name}`,
  values: { workload: "deployment" },
}));
