/** What a deploy does to `exec`: it stops a server, and removes an old release. */

import { cpSync, readFileSync, rmSync } from "node:fs";
import { assertEquals, assertMatch } from "@std/assert";
import pg from "npm:pg@8";
import { temporaryFolder } from "../repository_copy.ts";
import { Command } from "../../support/harness/command.ts";
import { ROOT } from "../../support/base/process.ts";
import { missingServer, startPostgres, unprivileged } from "../../support/harness/servers.ts";
import { skipIf } from "../tools.ts";
import { JobStage, TIMEOUT } from "./job_stage.ts";

Deno.test(skipIf(await missingServer("postgres"), "a query of Postgres outlasts a clean stop"), async () => {
  await using server = await startPostgres();
  const command = readFileSync(`/proc/${server.pid}/cmdline`, "utf8").split("\0").slice(0, -1);
  await server.stop();
  await using stage = new JobStage();
  const member = stage.start("exec", "--", ...unprivileged("env", "LC_ALL=C", ...command));
  await stage.until("it is ready", () => member.stderr.includes("ready to accept connections"));
  const client = new pg.Client(server.url);
  await client.connect();
  const query = client.query("SELECT pg_sleep(1)");
  member.signal("SIGTERM");
  await Promise.all([query, stage.until("it stops", () => member.stderr.includes("smart shutdown request"))]);
  assertEquals((await client.query("SELECT 1 AS one")).rows, [{ one: 1 }]);
  await client.end();
  assertEquals(await stage.codes(member), [0]);
});

const MODES = {
  "a service": [],
  "a job": ["--job", "work", "--retries", "0"],
  "a schedule": ["--job", "work", "--schedule", "@every 1s"],
};

for (const [what, flags] of Object.entries(MODES)) {
  Deno.test(`${what} whose release is removed exits with the cause, and the next release runs it`, async () => {
    using folder = temporaryFolder();
    const release = `${folder.cwd}/release`;
    cpSync(`${ROOT}/src`, release, { recursive: true });
    const variables = { DEMOCRACY_WITNESS: "local:billing", DEMOCRACY_WITNESS_DIRECTORY: folder.cwd };
    await using stage = new JobStage(variables);
    const args = [...flags, "--check", `test ! -e ${release}`, "--check-interval", "50ms", "--", "echo", "ran"];
    const old = new Command(["exec", "--timeout", `${TIMEOUT}ms`, ...args], variables, `${release}/cli/mod.ts`);
    stage.all.push(old);
    await stage.until("it waits", () => /Waiting|Scheduled/u.test(old.stderr));
    rmSync(release, { recursive: true });
    assertEquals(await stage.codes(old), [126]);
    assertMatch(old.stderr, /Cannot run "echo": \S+guard\.ts has been removed/u);
    if (flags.length > 0) {
      const [job] = JSON.parse((await stage.run("jobs", "--json")).stdout);
      assertEquals(job.last.outcome, "lost");
    }
    const next = stage.start("exec", ...args);
    await stage.until("it runs", () => next.stdout.includes("ran"));
  });
}
