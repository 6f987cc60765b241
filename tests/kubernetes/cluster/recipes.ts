/**
 * Runs the documentation's Kubernetes commands and examples as they are written.
 *
 * @module
 */

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { parse } from "yaml";
import { follow } from "../../../support/base/process.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { at, listAt } from "../../../src/kubernetes/json.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import type { Application } from "./application.ts";
import type { KubernetesCluster } from "./cluster.ts";
import { eventually } from "./eventually.ts";
import { PAUSE } from "./node.ts";
import { TIMEOUT } from "./timing.ts";

/** Follows docs/kubernetes/kubernetes.md from an empty namespace to a rolling restart. */
export async function walkThrough(app: Application): Promise<void> {
  await app.shell(await docBlock("sh", "kubectl create secret generic app-secret --from-literal"));
  const { token } = await app.leader();
  const output = await app.shell(await docBlock("sh", "kubectl logs"));
  assertMatch(output, /^\[pod\/app-[-\w]+\/app\] /mu, `the logs should name their pods:\n${output}`);
  assertMatch(output, /^app-[-\w]+ at \S+ leads, token \d+$/mu, `members should name the leader:\n${output}`);
  assertStringIncludes(output, '"democracy-witness":1', "the Lease should show the record");
  await app.settled();
  await app.leader(token);
}

const [NONE, FIRST, SECOND] = ["(unsealed)", crypto.randomUUID(), crypto.randomUUID()];
const ROTATION = [[FIRST, SECOND], [SECOND, FIRST], [SECOND]];

/** Adds, rotates and removes a secret in the documented steps. */
export async function changeSecret(app: Application): Promise<void> {
  await createSecret(app, [NONE, FIRST]);
  await app.apply({ secretName: "app-secret" });
  await app.settled();
  await loadInTurn(app, [[FIRST, NONE], [FIRST], ...ROTATION, [SECOND, NONE], [NONE, SECOND]]);
  await app.apply({ allowNoSecret: true });
}

/** Starts the pods with the secret that `rotateSecret` replaces. */
export async function applyWithSecret(app: Application): Promise<void> {
  await createSecret(app, [FIRST]);
  await app.apply({ secretName: "app-secret" });
}

/** Rotates the secret in the documented steps, which restart no pod. */
export function rotateSecret(app: Application): Promise<void> {
  return loadInTurn(app, ROTATION);
}

/** The Secret has a key of the application's too. It comes from `apply`, so that another `apply` would remove it. */
async function createSecret(app: Application, lines: readonly string[]): Promise<void> {
  await app.shell(
    "kubectl create secret generic app-secret --from-literal=other=kept --dry-run=client -o yaml | kubectl apply -f -",
  );
  await storeSecrets(app, lines);
}

async function storeSecrets(app: Application, lines: readonly string[]): Promise<void> {
  const command = await docBlock("sh", "kubectl create secret generic app-secret --from-file");
  await app.shellWith({ "secrets.txt": lines.join("\n") }, command);
  assertStringIncludes(await app.shell("kubectl get secret app-secret -o jsonpath='{.data.other}'"), btoa("kept"));
}

async function loadInTurn(app: Application, steps: readonly (readonly string[])[]): Promise<void> {
  const pods = await app.pods();
  for (const [index, lines] of steps.entries()) {
    const since = Date.now();
    await storeSecrets(app, lines);
    await eventually(
      `every pod has loaded change ${index + 1} of the Secret`,
      () => pods.every(({ name }) => app.hasLogged(name, "Loaded the secrets", since)),
    );
  }
}

/** Changes the template while a pod is down. The documented evictions must wait for that pod, then replace all. */
export async function rollOutByEviction(app: Application): Promise<void> {
  const uids = async (): Promise<readonly string[]> =>
    (await app.shell("kubectl get pods -o jsonpath='{.items[*].metadata.uid}'")).split(" ");
  const down = (await app.leader()).pod === "app-0" ? "app-1" : "app-0";
  const before = await uids();
  await app.apply({ updateStrategy: "on-delete" });
  await app.shell(`kubectl set image pod/${down} app=${PAUSE}
    kubectl wait pdb/app --for=jsonpath='{.status.currentHealthy}'=2 --timeout=2m`);
  await app.restart();
  const recipe = await docBlock("sh", "kubectl get pods -l");
  const mend = async (): Promise<void> => {
    await sleep(2 * TIMEOUT);
    const others = (await app.pods()).filter(({ name }) => name !== down);
    assertEquals(others.map(({ isReady, isTerminating }) => isReady && !isTerminating), [true, true]);
    assertEquals(await uids(), before, "no pod should be replaced while one is down");
    await app.deletePod(down);
  };
  await Promise.all([app.shell(recipe), mend()]);
  await eventually("every pod is replaced", async () => {
    const now = await uids();
    return now.length === 3 && now.every((uid) => !before.includes(uid));
  });
  // Only a rolling update reports that it is complete.
  await app.apply();
}

/** Runs the generated sidecar with `--ui`, and opens its page through `kubectl port-forward`. */
export async function forwardToPage(app: Application, cluster: KubernetesCluster): Promise<void> {
  await app.apply({}, (object) => {
    const [sidecar] = listAt(object, "spec", "template", "spec", "initContainers") as { args: string[] }[];
    sidecar?.args.push("--ui");
  });
  await sidecarsAgree(app);
  const command = await docBlock("sh", "kubectl port-forward");
  const env = await cluster.control.kubectlEnvironment(app.namespace);
  const forward = follow("bash", ["-c", command], { env }, () => {});
  try {
    const page = await eventually("the forwarded port answers", () => get(/http:\S+/u.exec(command)?.[0] ?? ""));
    assertMatch(page, /^<!doctype html>/iu, "the forwarded port should serve the page");
  } finally {
    forward.kill();
    await forward.ended;
  }
}

/** Runs the container that replaces leader-elector. Its own security context must satisfy the namespace. */
export async function replaceElector(app: Application): Promise<void> {
  const containers = parse(await docBlock("yaml", "- name: elector"));
  const [makeSecret] = (await docBlock("sh", "kubectl create secret generic jobs-secret")).split("\n");
  await app.shell(makeSecret);
  // Only the Role is wanted of this setting. Its duration suits the long timeout of these scenes.
  await app.apply({ namespace: app.namespace, formerLock: "endpoints/default/jobs:1m" }, (object) => {
    Object.assign(at(object, "spec", "template") ?? {}, { spec: { serviceAccountName: "jobs", containers } });
  });
  await sidecarsAgree(app);
}

/** Waits until the rollout is complete, and all sidecars name the same leader. */
export async function sidecarsAgree(app: Application): Promise<void> {
  await app.settled();
  const pods = await app.pods();
  await eventually("all sidecars name the same pod as leader", async () => {
    const answers = await Promise.all(pods.map(({ ip }) => get(`http://${ip}:4040/`)));
    return pods.some(({ name }) => answers.every((answer) => JSON.parse(answer).name === name));
  });
}

async function get(url: string): Promise<string> {
  const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
  const text = await response.text();
  assertEquals(response.status, 200, `${url} should succeed: ${text}`);
  return text;
}

/** Applies a kustomize base under a name prefix. Pods elect only if their environment and Role are renamed too. */
export async function applyWithPrefix(app: Application): Promise<void> {
  await app.shell(`npx democracy manifests --name app --image registry.example/app:1 --lease tokens \\
      --allow-no-secret --discovery endpoints --format kustomize --output overlay/base
    echo '{ resources: [base], namePrefix: eu- }' > overlay/kustomization.yaml
    kubectl apply -k overlay`);
  await app.settled();
  await app.leader();
}
