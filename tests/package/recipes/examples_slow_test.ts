/** The split into web and worker processes, and the Compose file. */

import { assertEquals } from "@std/assert";
import { copyExample } from "../../examples.ts";
import { mustRun, ROOT } from "../../../scripts/base/process.ts";
import { freePort } from "../../support/harness/servers.ts";
import { toolTest } from "../../tools.ts";
import { Project } from "./project.ts";

Deno.test("examples/web-and-worker: each worker leads, although the web process was there first", async () => {
  await using project = new Project();
  copyExample("web-and-worker", project.folder);
  await project.install([]);
  const PORT = `${await freePort()}`;
  const web = project.start(["node", "web.mjs"], { HOST: "127.0.0.1", PORT });
  await project.until("the web process listens", () => project.output.includes("Listening on"));
  assertEquals(await (await fetch(`http://127.0.0.1:${PORT}`)).json(), { worker: null });
  for (const count of [1, 2]) {
    const worker = project.start(["node", "worker.mjs"]);
    await project.until("the worker relays", () => new Set(project.output.match(/outbox on \S+ /gu)).size === count);
    Deno.kill(worker.pid, "SIGTERM");
  }
  Deno.kill(web.pid, "SIGTERM");
  await project.until("the web process exits by itself", () => web.exitCode === 0);
});

const COMPOSE = { program: "docker-compose", probe: ["--version"], debian: "docker-compose" };

await toolTest(COMPOSE, "Compose accepts the file of examples/postgres", async () => {
  await mustRun(COMPOSE.program, ["config"], { cwd: `${ROOT}/examples/postgres` });
});
