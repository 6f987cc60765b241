/** `node examples/start.mjs NAME` in a fresh clone. The frameworks and Kubernetes have tests of their own. */

import { assertEquals } from "@std/assert";
import { cpSync, existsSync } from "node:fs";
import { homedir } from "node:os";
import { examplePaths } from "../../examples.ts";
import { repositoryCopy } from "../../repository_copy.ts";
import { ROOT } from "../../../support/base/process.ts";
import { freePort, missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { skipIf } from "../../tools.ts";
import { Project } from "./project.ts";

const EXAMPLES = [
  { name: "first-leader", work: "I lead", stores: ["local"] },
  { name: "postgres", work: "Wrote the invoice", stores: ["postgres"] },
  { name: "web-and-worker", work: "Relaying the outbox", stores: ["local", "postgres"] },
  { name: "http", work: "Listening on", stores: ["local"] },
  { name: "deno", work: "Sending invoices", stores: ["local", "postgres"] },
  { name: "nestjs", work: "Relaying the outbox", stores: ["local", "postgres"] },
];

Deno.test(skipIf(await missingServer("postgres"), "one command starts an example, and Ctrl-C ends it"), async (t) => {
  using clone = repositoryCopy();
  for (const path of examplePaths()) cpSync(`${ROOT}/${path}`, `${clone.cwd}/${path}`);
  await using postgres = await startPostgres({ settings: { fsync: "off" } });
  await using project = new Project();
  // The examples get another home directory, but npm and Deno keep their settings and caches.
  for (const name of [".npmrc", ".npm", ".cache"]) {
    if (existsSync(`${homedir()}/${name}`)) await Deno.symlink(`${homedir()}/${name}`, `${project.folder}/${name}`);
  }
  for (const { name, work, stores } of EXAMPLES) {
    for (const store of stores) {
      await project.reset();
      await t.step(`${name} on ${store}`, async () => {
        const child = project.start(["node", `${clone.cwd}/examples/start.mjs`, name], {
          DATABASE_URL: store === "postgres" ? postgres.url : "",
          ONE_MACHINE: "",
          DEMOCRACY_SOURCE: "127.0.0.1:0",
          HOST: "127.0.0.1",
          PORT: `${await freePort()}`,
        });
        let hasEnded = false;
        child.on("close", () => hasEnded = true);
        await project.until("it works", () => project.output.includes(work) || hasEnded, 600_000);
        assertEquals(hasEnded, false, project.output);
        Deno.kill(-child.pid, "SIGINT");
        await project.until("all its processes have ended", () => hasEnded);
        assertEquals(project.output.match(/^.*\berror\b.*$/gimu), null);
      });
    }
  }
});
