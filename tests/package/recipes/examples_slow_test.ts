/** The split into web and worker processes, the small programs with jobs, and the Compose file. */

import { assert, assertRejects } from "@std/assert";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { copyExample } from "../../examples.ts";
import { mustRun, ROOT } from "../../../support/base/process.ts";
import { freePort } from "../../../support/harness/servers.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { toolTest } from "../../tools.ts";
import { assertExitsOnFailure, assertRefusesLocal } from "./failure.ts";
import { Project, withPattern } from "./project.ts";

Deno.test("examples/web-and-worker: each worker leads, despite an earlier web process and a bad message", async () => {
  await using project = new Project();
  copyExample("web-and-worker", project.folder);
  await project.install([]);
  project.edit("worker.mjs", "console.log(`Sent", 'if (message === "order-1") throw new Error("refused");\n$&');
  const PORT = `${await freePort()}`;
  const web = project.start(["node", "web.mjs"], { HOST: "127.0.0.1", PORT });
  await project.until("the web process listens", () => project.output.includes("Listening on"));
  const leader = async () => (await (await fetch(`http://127.0.0.1:${PORT}`)).json()).leader;
  for (let tries = 0; await leader() === null; await sleep(100)) assert(++tries < 600, "the web process should lead");
  for (const count of [1, 2]) {
    const worker = project.start(["node", "worker.mjs"]);
    await project.until("the worker relays", () => new Set(project.output.match(/outbox on \S+ /gu)).size === count);
    await project.until(
      "it sends the next message",
      () => /refused.*Sent order-2|Sent order-2.*refused/su.test(project.output),
    );
    Deno.kill(worker.pid, "SIGTERM");
  }
  Deno.kill(web.pid, "SIGTERM");
  await project.until("the web process exits by itself", () => web.exitCode === 0);
});

Deno.test("without DATABASE_URL, an example uses local() only if it is told to", async () => {
  await using project = new Project();
  for (const name of ["web-and-worker", "deno"]) copyExample(name, project.folder);
  await project.install([]);
  const deno = [Deno.execPath(), "run", "--quiet", "-A", "--node-modules-dir=manual", "service.ts"];
  for (const command of [["node", "web.mjs"], ["node", "worker.mjs"], deno]) await assertRefusesLocal(project, command);
});

Deno.test("the documented store of rooms does not fall back to localhost", async () => {
  await using project = new Project();
  await project.install(["pg"]);
  project.add(await docBlock("js", "// rooms_store.mjs"));
  await assertRejects(() => project.node("rooms_store.mjs"), Error, "Error: DATABASE_URL is not set");
});

Deno.test("the small programs with jobs exit with 1 when their member fails", async () => {
  await using project = new Project();
  await project.install([]);
  project.add(await docBlock("js", "// jobs.mjs"), withPattern(await docBlock("js", "// hot.mjs")));
  project.edit("jobs.mjs", "*/2", "*");
  await assertExitsOnFailure(project, "jobs.mjs", () => project.output.includes("I report"));
  await assertExitsOnFailure(project, "hot.mjs");
});

const COMPOSE = { program: "docker-compose", probe: ["--version"], debian: "docker-compose" };

await toolTest(COMPOSE, "Compose accepts the file of examples/postgres", async () => {
  await mustRun(COMPOSE.program, ["config"], { cwd: `${ROOT}/examples/postgres` });
});
