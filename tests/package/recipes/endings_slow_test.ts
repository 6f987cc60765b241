/** How the recipes behave when a lead or a connection ends. The tests in `endings` run in Node and in Deno. */

import { assert } from "@std/assert";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { capture, LOOPBACK_ONLY, ROOT } from "../../../support/base/process.ts";
import { missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { skipIf } from "../../tools.ts";
import { Project } from "./project.ts";

const RUNTIMES = [["node"], [Deno.execPath(), "test", "-A", "--no-check"]];

Deno.test("the recipes neither hang nor stop silently", async (t) => {
  await using project = new Project();
  await project.install(["pg", "ws"]);
  project.add(
    await docBlock("js", "// coordinator.mjs"),
    await docBlock("js", "// consume.mjs"),
    await docBlock("js", "// feed.mjs"),
    await docBlock("js", "// slot.mjs"),
  );
  // tests/package/npm runs this recipe with the real BullMQ.
  project.edit("consume.mjs", 'import { WaitingError, Worker } from "bullmq";', "class Worker { on() {} close() {} }");
  for (const { name } of Deno.readDirSync(`${ROOT}/tests/package/recipes/endings`)) {
    project.write(`endings/${name}`, Deno.readTextFileSync(`${ROOT}/tests/package/recipes/endings/${name}`));
  }

  async function run(file, variables = {}) {
    for (const [program, ...args] of RUNTIMES) {
      const options = { cwd: project.folder, env: { ...LOOPBACK_ONLY, ...variables } };
      const { ok, stdout, stderr } = await capture(program, [...args, `endings/${file}`], options);
      const output = stdout + stderr;
      assert(ok && !output.includes("MaxListeners"), `${file} should pass in ${program} without a warning:\n${output}`);
    }
  }

  await t.step("a signal that has aborted already", () => run("aborted.mjs"));
  await t.step("a long connection", () => run("feed.mjs"));
  await t.step({
    ...skipIf(await missingServer("postgres"), "a replication slot"),
    async fn() {
      // Without a timeout, only the recipe can free a slot.
      await using server = await startPostgres({ settings: { wal_level: "logical", wal_sender_timeout: "0" } });
      await run("slot.mjs", { DATABASE_URL: server.url });
    },
  });
});
