/**
 * Runs `examples/operator` with only the permissions of its Role and of the election.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { once } from "node:events";
import { isDeepStrictEqual } from "node:util";
import { parseAllDocuments } from "yaml";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { copyExample, readExample } from "../../examples.ts";
import { Project } from "../../package/recipes/project.ts";
import { freePort } from "../../../support/harness/servers.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { LEASES, makePodAccess } from "./plane.ts";

const NAMESPACE = "operator";
export const UPSTREAMS = `/apis/example.com/v1/namespaces/${NAMESPACE}/upstreams`;
export const HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
const WAIT = 60_000;

/** Installs the example, with addresses on loopback, which an EndpointSlice cannot list. */
async function install(project, plane, mount, port) {
  const { dependencies } = JSON.parse(readExample("operator/package.json"));
  copyExample("operator", project.folder);
  await project.install(Object.entries(dependencies).map((each) => each.join("@")));
  const access = JSON.stringify({ server: plane.url, serviceAccount: mount.folder, port });
  const peers = JSON.stringify(HOSTS.map((host) => `${host}:${port}`));
  project.edit("main.mjs", "kubernetes()", `kubernetes(${access}), peers: ${peers}`);
  project.edit("main.mjs", "listen(4040)", `listen(${port}, process.env.POD_IP)`);
  // A second list would hide a watch that has stopped.
  project.edit("controller.mjs", "RELIST = 60_000", "RELIST = 3_600_000");
  // The reconcile of "slow" goes on for longer than the default patience, one `timeout`, after its abort.
  project.edit("main.mjs", '"./upstreams.mjs"', '"./slow.mjs"');
  project.write(
    "slow.mjs",
    `import { once } from "node:events";
    import { appendFileSync } from "node:fs";
    import { setTimeout as sleep } from "node:timers/promises";
    import { CoreV1Api } from "@kubernetes/client-node";
    import * as real from "./upstreams.mjs";
    export * from "./upstreams.mjs";
    const log = (type) => appendFileSync(process.env.STEPS, JSON.stringify({ type, pid: process.pid }) + "\\n");
    const { readNamespacedService } = CoreV1Api.prototype;
    CoreV1Api.prototype.readNamespacedService = function (service, options) {
      if (service.name === "hangs") return new Promise(() => {});
      if (service.name === "fails") return Promise.reject(new Error("busy"));
      return readNamespacedService.call(this, service, options);
    };
    export async function reconcile(upstream, lead) {
      log(upstream.metadata.name);
      if (upstream.metadata.labels?.slowIn === String(process.pid)) {
        await once(lead.signal, "abort");
        await sleep(4000);
        await real.reconcile(upstream, lead).catch((error) => log(error.name));
      } else await real.reconcile(upstream, lead);
    }`,
  );
  const user = { "auth-provider": { name: "tokenFile", config: { tokenFile: `${mount.folder}/token` } } }; // as in a pod
  const kubeconfig = {
    "clusters": [{ name: "test", cluster: { "server": plane.url, "certificate-authority": plane.certificates.ca } }],
    "users": [{ name: "app", user }],
    "contexts": [{ name: "test", context: { cluster: "test", user: "app" } }],
    "current-context": "test",
  };
  project.write("kubeconfig", JSON.stringify(kubeconfig));
}

export function create(admin, object) {
  const api = object.apiVersion === "v1" ? "/api/v1" : `/apis/${object.apiVersion}`;
  const scope = object.kind === "CustomResourceDefinition" ? "" : `/namespaces/${NAMESPACE}`;
  return admin.call("POST", `${api}${scope}/${object.kind.toLowerCase()}s?fieldValidation=Strict`, object);
}

export function addService(admin, name) {
  return create(admin, { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { ports: [{ port: 80 }] } });
}

export function start(project, runtime, host) {
  return project.start([...runtime, "main.mjs"], {
    KUBECONFIG: `${project.folder}/kubeconfig`,
    POD_NAME: `app-${crypto.randomUUID()}`,
    POD_IP: host,
    POD_NAMESPACE: NAMESPACE,
    DEMOCRACY_SERVICE: "app",
    DEMOCRACY_WITNESS: "kubernetes",
    DEMOCRACY_SECRET: "0123456789abcdef0123456789abcdef",
    DEMOCRACY_TIMEOUT: "3s",
    DEMOCRACY_OUTAGE: "180s", // by default, the lead ends if a restart of the API server takes over 10 s
  });
}

export async function terminate(project, pod) {
  Deno.kill(pod.pid, "SIGTERM"); // after pod.kill(), Deno reports the signal in place of the exit code
  await project.until("the pod exits", () => pod.exitCode !== null || pod.signalCode !== null, WAIT);
  assertEquals(pod.exitCode, 0, project.output);
}

export async function becomes(project, what, read, expected) {
  const end = performance.now() + WAIT;
  let found;
  while (!isDeepStrictEqual(found = await read().catch(String), expected) && performance.now() < end) {
    await sleep(100);
  }
  assertEquals(found, expected, `${what}: ${JSON.stringify(found)}\n${project.output}`);
}

/** The entries of the ConfigMap, and whether each Upstream is ready. */
export async function stateOf(admin) {
  const { data = {} } = await admin.call("GET", `/api/v1/namespaces/${NAMESPACE}/configmaps/upstreams`);
  const { items } = await admin.call("GET", UPSTREAMS);
  return { entries: data, ready: Object.fromEntries(items.map((each) => [each.metadata.name, each.status?.ready])) };
}

/** Installs the example, and applies its manifests and the manual's Service. `sample` is the manual's Upstream. */
export async function setUp(plane, cleanUp) {
  const { admin } = plane;
  const mount = await makePodAccess(plane, NAMESPACE, [{ ...LEASES, resourceNames: ["app", "app.jobs"] }]);
  cleanUp.defer(() => mount.remove());
  const project = cleanUp.use(new Project());
  const port = await freePort();
  const [sample, service] = parseAllDocuments(await docBlock("yaml", "# upstream.yaml")).map((each) => each.toJS());
  for (const document of parseAllDocuments(readExample("operator/operator.yaml"))) await create(admin, document.toJS());
  await install(project, plane, mount, port);
  await becomes(project, "the kind is served", async () => (await admin.request("GET", UPSTREAMS)).status, 200);
  await create(admin, service);
  return { project, mount, port, sample };
}

/** Times out the first reconcile of "shop", after the finalizer has changed its `resourceVersion`. */
async function checkOverdueReport(admin, project, sample, runtime) {
  await project.reset();
  await create(admin, sample);
  project.write(
    "main.mjs",
    `import assert from "node:assert/strict";
    import { CoreV1Api, CustomObjectsApi } from "@kubernetes/client-node";
    import { OVERDUE } from "./controller.mjs";
    import { read, reconcile } from "./upstreams.mjs";
    const abort = new AbortController();
    CoreV1Api.prototype.readNamespacedService = () => {
      abort.abort(OVERDUE);
      return Promise.reject(OVERDUE);
    };
    let writing = 0;
    const { patchNamespacedCustomObjectStatus } = CustomObjectsApi.prototype;
    CustomObjectsApi.prototype.patchNamespacedCustomObjectStatus = function (...args) {
      writing += 1;
      return patchNamespacedCustomObjectStatus.apply(this, args).finally(() => writing -= 1);
    };
    await assert.rejects(reconcile(await read("shop"), abort));
    assert.equal(writing, 0, "a reconcile should await the report of its timeout");
    assert.deepEqual((await read("shop")).status, { ready: false, message: String(OVERDUE), observedGeneration: 1 });
    process.exit(0);`,
  );
  const [code] = await once(start(project, runtime, HOSTS[0]), "close");
  assertEquals(code, 0, project.output);
}

/** Deletes a resource while no operator runs. */
async function checkManualRemoval(admin, name) {
  await admin.call("DELETE", `${UPSTREAMS}/${name}`);
  const [, patch] = /--type merge -p '(.+)'/u.exec(await docBlock("sh", "kubectl patch upstream"));
  await admin.call("PATCH", `${UPSTREAMS}/${name}`, JSON.parse(patch));
  assertEquals((await admin.request("GET", `${UPSTREAMS}/${name}`)).status, 404, "the manual's patch should free it");
}

async function untilReady(project, port) {
  const probe = async (host) => (await fetch(`http://${host}:${port}/readyz`, { method: "HEAD" })).status;
  await becomes(project, "all pods are ready", () => Promise.all(HOSTS.map(probe)), [200, 200, 200]);
}

/** `runtime` is the command that runs a module. */
export async function checkOperator(plane, runtime) {
  const { admin } = plane;
  await using cleanUp = new AsyncDisposableStack();
  const { project, port, sample } = await setUp(plane, cleanUp);

  const expected = { entries: {}, ready: {} };
  function published(what, name, address) {
    expected.entries[name] = address;
    expected.ready[name] = true;
    return becomes(project, what, () => stateOf(admin), expected);
  }
  async function failsWith(what, name, service) {
    await admin.call("PATCH", `${UPSTREAMS}/${name}`, { spec: { service } });
    expected.ready[name] = false;
    await becomes(project, what, () => stateOf(admin), expected);
  }
  async function removed(what, name) {
    delete expected.entries[name];
    delete expected.ready[name];
    await becomes(project, what, () => stateOf(admin), expected);
  }

  // They are listed first, and outnumber the workers.
  for (const name of ["bad-1", "bad-2", "bad-3", "bad-4", "bad-5"]) {
    await create(admin, { ...sample, metadata: { name }, spec: { service: name } });
    expected.ready[name] = false;
  }
  await create(admin, sample);
  const pods = HOSTS.map((host) => start(project, runtime, host));
  const leader = () => pods.find(({ pid }) => pid === project.steps().at(-1).pid);
  await published("invalid resources hold up no other", "shop", "shop:80");
  await addService(admin, "bad-1");
  await published("a failed resource is tried again", "bad-1", "bad-1:80");
  await untilReady(project, port);

  await plane.stopApiServer();
  await plane.startApiServer();
  await admin.call("PATCH", `${UPSTREAMS}/shop`, { spec: { service: "bad-1" } });
  await published("the watch resumes after a restart of the server", "shop", "bad-1:80");
  assertEquals(project.output.match(/^I lead/gmu).length, 1, project.output);

  await failsWith("a failed request keeps the entry", "bad-1", "fails");
  delete expected.entries["bad-1"];
  await failsWith("a missing Service removes the entry", "bad-1", "missing");
  await admin.call("PATCH", `${UPSTREAMS}/bad-1`, { spec: { service: "shop" } });
  await published("a valid spec restores the entry", "bad-1", "shop:80");
  await failsWith("a resource that hangs is not ready", "shop", "hangs");

  const killed = leader();
  // This leader is stuck on "shop". Its successor would get stuck too, if it were elected before the deletion.
  await admin.call("DELETE", `${UPSTREAMS}/shop`);
  killed.kill("SIGKILL");
  await removed("the next leader cleans up after a deletion", "shop");
  await admin.call("DELETE", `${UPSTREAMS}/bad-1`);
  await removed("a leader notices a deletion", "bad-1");

  const leaving = leader();
  await create(admin, { ...sample, metadata: { name: "slow", labels: { slowIn: `${leaving.pid}` } } });
  await project.until("the slow reconcile runs", () => project.steps("slow").length > 0, WAIT);
  await terminate(project, leaving);
  await published("the next leader finishes it", "slow", "shop:80");
  assert(project.steps("AbortError").length > 0, "the slow reconcile should end, and its request obey the signal");
  const turns = project.steps().map(({ pid }) => pid).filter((pid, at, all) => pid !== all[at - 1]);
  assertEquals(turns, [killed.pid, leaving.pid, leader().pid], "one member should reconcile at a time");
  await terminate(project, leader());

  await checkManualRemoval(admin, "slow");
  await checkOverdueReport(admin, project, sample, runtime);
}
