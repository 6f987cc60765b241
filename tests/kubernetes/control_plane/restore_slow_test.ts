/** Restores Leases on a real API server, with the commands of the manual. */

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { capture } from "../../../support/base/process.ts";
import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { Service } from "../../witness/service.ts";
import { findKubectl, kubectlFlags, LEASES, makePodAccess, planeTest, skip } from "./plane.ts";

const NAME = "restored Leases";
const SECRET = crypto.randomUUID();

/** Like `capture`, but blocks this thread, and with it the members. */
function captureSync(program, args, options) {
  const { success, stderr } = new Deno.Command(program, { args, ...options }).outputSync();
  return { ok: success, stderr: new TextDecoder().decode(stderr) };
}

/** Returns a function that runs a script, whose `kubectl` calls this control plane. */
function shellIn(cwd, plane) {
  return async (script, execute = capture) => {
    const alias = `kubectl() { command "${kubectl}" ${kubectlFlags(plane, cwd).join(" ")} "$@"; }`;
    const options = { cwd, env: { KUBECONFIG: `${cwd}/none` } };
    const { ok, stderr } = await execute("bash", ["-ec", `${alias}\n${await script}`], options);
    assert(ok, stderr);
  };
}

async function checkKept(plane, run, service, pod) {
  const read = () => plane.admin.call("GET", "/apis/coordination.k8s.io/v1/namespaces/shop/leases/app");
  await run(docBlock("sh", "kubectl annotate lease"));
  const { metadata: before } = await read();
  await service.deploy(pod);
  await service.works();
  const { metadata: after } = await read();
  assertNotEquals(after.resourceVersion, before.resourceVersion);
  assertEquals(after.annotations["helm.sh/resource-policy"], "keep");
}

async function checkRestores(plane, { step }) {
  await using stack = new AsyncDisposableStack();
  const { cwd } = stack.use(temporaryFolder());
  const run = shellIn(cwd, plane);
  /** Creates a namespace, and returns a function that gives the options of a pod in it. */
  const podsIn = async (POD_NAMESPACE, variables = {}) => {
    const mount = await makePodAccess(plane, POD_NAMESPACE, [{ ...LEASES, resourceNames: ["app", "app.jobs"] }]);
    stack.defer(() => mount.remove());
    const environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE, ...variables };
    const api = { server: plane.url, serviceAccount: mount.folder, environment };
    return () => {
      const { cluster, witness } = kubernetes({ service: "app", witness: true, ...api });
      return { cluster, witness };
    };
  };
  const backUpAll = "kubectl get lease --namespace shop --output yaml > leases.yaml";
  const restore = docBlock("sh", "kubectl create --filename");

  const pod = await podsIn("shop");
  await using production = new Service(SECRET);
  await Promise.all([production.start(pod()), production.start(pod())]);
  await production.works();
  await production.pause();
  await run(docBlock("sh", "kubectl label lease"));

  await step("the annotations that keep a Lease survive a deploy", () => checkKept(plane, run, production, pod));

  await step("a copy with the same secret stays apart, says so once, and remembers the jobs", async () => {
    const copiedPod = await podsIn("copy", { DEMOCRACY_CLUSTER: "shop/app" });
    await run(`${backUpAll}; sed -i 's/namespace: shop/namespace: copy/' leases.yaml`);
    await run(restore);
    await using copy = new Service(SECRET);
    await copy.start(copiedPod());
    await copy.works();
    assertEquals([copy, production].map(({ members }) => Object.keys(members[0].nodes()).length), [1, 2]);
    assertEquals(copy.warnings.filter((text) => text.includes("was restored")).length, 1);
    assertEquals([copy.migrations, await copy.isPaused()], [0, true]);
  });

  await step("pods that start after the Lease was recreated end under one leader with the others", async () => {
    // kubectl deletes the Lease and then creates it. A running member could create it in between.
    await run(
      "kubectl get lease app --namespace shop --output yaml | kubectl replace --force --filename -",
      captureSync,
    );
    await Promise.all([production.start(pod()), production.start(pod())]);
    await production.works();
    assertEquals(production.migrations, 1);
  });

  await step("a moved namespace repeats nothing, and the Lease has kept its label", async () => {
    await production[Symbol.asyncDispose]();
    await run(docBlock("sh", "kubectl get lease app.jobs"));
    await run("kubectl delete lease --all --namespace shop; grep 'app.kubernetes.io/name: app' leases.yaml");
    await run(restore);
    await using moved = new Service(SECRET);
    await moved.start(pod());
    await moved.works();
    assertEquals([moved.migrations, await moved.isPaused()], [0, true]);
    assert(moved.runs[0].at > production.runs.at(-1).at);
  });
}

const kubectl = await findKubectl();
if (kubectl instanceof Error) skip(NAME, kubectl);
else planeTest(NAME, checkRestores);
