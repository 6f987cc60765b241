/** Runs examples/http as in two terminals. */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { copyExample, readExample } from "../../examples.ts";
import { capture, LOOPBACK_ONLY } from "../../../support/base/process.ts";
import { eventually } from "../../kubernetes/cluster/eventually.ts";
import { freePort } from "../../../support/harness/servers.ts";
import { assertExitsOnFailure, assertRefusesLocal } from "./failure.ts";
import { Project } from "./project.ts";

// These tests may themselves run in a pod.
for (const name of ["KUBERNETES_SERVICE_HOST", "POD_IP"]) Deno.env.delete(name);

async function order(url, body = '{"item":"book"}') {
  const headers = { "content-type": "application/json", connection: "close" };
  const response = await fetch(`${url}/orders`, { method: "POST", headers, body });
  const text = await response.text();
  return { status: response.status, ...response.ok && JSON.parse(text) };
}

async function startReplica(project) {
  const PORT = `${await freePort()}`;
  const url = `http://127.0.0.1:${PORT}`;
  const child = project.start(["node", "main.mjs"], { PORT });
  await project.until("it listens", () => project.output.includes(`Listening on ${url}`));
  await eventually("it is ready", async () => await (await fetch(`${url}/readyz`)).text() === "OK");
  async function interrupt() {
    Deno.kill(child.pid, "SIGINT");
    await project.until("it exits", () => child.exitCode !== null || child.signalCode !== null);
    assertEquals(child.exitCode, 0, project.output);
  }
  return { url, interrupt };
}

Deno.test("examples/http has the manual's graceful shutdown", async () => {
  const drain = await docBlock("js", "// drain.mjs");
  assertStringIncludes(drain, "const stopping");
  assertStringIncludes(readExample("http/main.mjs"), drain.slice(drain.indexOf("const stopping")));
});

Deno.test("examples/http in two terminals", async (t) => {
  await using project = new Project();
  copyExample("http", project.folder);
  // A busy machine must not end the lease.
  project.write("main.mjs", readExample("http/main.mjs").replace("metadata: {", "timeout: 3000, $&"));
  await project.install([`express@${JSON.parse(readExample("http/package.json")).dependencies.express}`]);
  const first = await startReplica(project);
  await project.until("the first leads", () => project.output.includes(`${first.url} leads`));
  const second = await startReplica(project);

  await t.step("the follower forwards the manual's order", async () => {
    const curl = await docBlock("sh", "curl http://127.0.0.1:8081/orders");
    const command = curl.replace("http://127.0.0.1:8081", second.url);
    const { stdout } = await capture("sh", ["-c", command], { env: LOOPBACK_ONLY });
    const { item, savedBy } = JSON.parse(stdout);
    assertEquals({ item, savedBy }, { item: "book", savedBy: first.url });
  });

  await t.step("both refuse bad orders, and pass their probes", async () => {
    for (const { url } of [first, second]) {
      for (const body of ["", "{", "{}"]) assertEquals(await order(url, body), { status: 400 });
      const probe = async (path) => await (await fetch(url + path)).text();
      assertEquals(await probe("/healthz"), "OK");
      assertEquals(await probe("/readyz"), "OK");
    }
  });

  await t.step("Ctrl-C on the leader fails no order", async () => {
    const results = [];
    let hasExited = false;
    async function keepOrdering() {
      while (!hasExited) results.push(await order(second.url));
    }
    async function interruptLeader() {
      await project.until("orders are running", () => results.length > 0);
      await first.interrupt();
    }
    await Promise.all([keepOrdering(), keepOrdering(), interruptLeader().finally(() => hasExited = true)]);
    assertEquals(results.filter(({ status }) => status !== 200), [], project.output);
    const last = await order(second.url);
    assertEquals([results[0].savedBy, last.savedBy], [first.url, second.url]);
    assert(last.token > results[0].token);
  });

  await t.step("Ctrl-C ends the last replica", second.interrupt);
  await t.step("outside a pod, it uses local() only if it is told to", async () => {
    await assertRefusesLocal(project, ["node", "main.mjs"], "This is not a Kubernetes pod");
  });
  await t.step("a failed member ends the process", async () => {
    await assertExitsOnFailure(project, "main.mjs", () => project.output.includes("Listening on"));
  });
});
