/** The examples for Next.js, Nuxt and SvelteKit: an edit in development, the build, and a deploy during a job. */

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../repository_copy.ts";
import { ROOT } from "../../../support/base/process.ts";
import { freePort, missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { skipIf } from "../../tools.ts";
import { assertExitsOnFailure, assertRefusesLocal } from "./failure.ts";
import { Project } from "./project.ts";
import { assertHandsOver, holdReport, terminateInReport } from "./shutdown.ts";

/** Takes the place of an example's job, so that a test can hold a run. */
const REPORT = Deno.readTextFileSync(`${ROOT}/tests/package/recipes/report.mjs`);

const NEXT = { name: "next", job: "report.mjs", output: ".next/standalone", entry: "server.js" };
const FRAMEWORKS = [
  { ...NEXT, flags: ["--turbopack"] },
  { ...NEXT, flags: ["--webpack"] },
  { name: "nuxt", job: "server/report.mjs", output: ".output", entry: "server/index.mjs", flags: [] },
  // Vite takes the last scene's killed server for alive until the system has reaped it.
  {
    name: "sveltekit",
    job: join("src", "report.mjs"),
    output: "build",
    entry: "index.js",
    flags: [],
    devFlags: ["--bypass-lock"],
  },
];

/** Starts a server on loopback. `answer()` asks its route until the answer is the wanted one. */
async function serve(project, command, variables = {}) {
  const PORT = `${await freePort()}`;
  const child = project.start(command, { ...variables, HOST: "127.0.0.1", HOSTNAME: "127.0.0.1", PORT });
  const ask = async () => await (await fetch(`http://127.0.0.1:${PORT}/member`)).json();
  async function answer(isWanted = () => true) {
    let found, asking;
    await project.until(`the route answers with ${isWanted}`, () => {
      asking ??= ask().then((given) => found ||= given.id && isWanted(given) && given, () => {})
        .then(() => sleep(100)).finally(() => asking = undefined);
      return found;
    });
    await asking;
    return found;
  }
  return { child, answer, address: `http://127.0.0.1:${PORT}/`, id: (await answer()).id };
}

// Where Nuxt detects CI, it does not wait for its `close` hook after an edit.
const develop = (project, { flags, devFlags = flags }) =>
  serve(project, ["npm", "start", "--", ...devFlags], { CI: "", GITHUB_ACTIONS: "" });

async function assertStarts(project, framework) {
  const { address } = await develop(project, framework);
  const response = await fetch(address);
  await response.body?.cancel();
  assertEquals(response.status, 200, "the address that the framework prints should answer");
  await project.until("it migrates and reports", () => /Migrating.*Reporting for/su.test(project.output));
}

async function assertKeepsMember(project, framework) {
  const server = await develop(project, framework);
  await project.assertReports(2);
  for (const path of ["join.ts", "instrumentation.ts"]) project.edit(path, "export async", "// edited\nexport async");
  project.edit("app/member/route.ts", "Response.json({", "Response.json({ isEdited: true,");
  await server.answer(({ isEdited }) => isEdited);
  await project.assertReports(3);
  const { id, members } = await server.answer();
  assertEquals([id, members], [server.id, [server.id]], "the first member should still be the only one");
}

async function assertReplacesMember(project, framework) {
  const server = await develop(project, framework);
  await project.assertReports(2);
  for (const [from, to] of [["first", "second"], ["second", "third"]]) {
    project.edit(framework.job, `"${from}"`, `"${to}"`);
    await server.answer(({ members }) => members.length === 1 && project.steps().at(-1).edition === to);
    await project.assertReports(3);
  }
  const editions = project.steps("began").map(({ edition }) => edition);
  assertEquals(editions, editions.toSorted(), "old code should not run after new code");
  assertEquals(project.output.match(/.*already has a member.*/gu), null);
}

async function assertBuilds(project, { flags }) {
  const build = project.start(["npm", "run", "--quiet", "build", "--", ...flags], { ONE_MACHINE: "" });
  const hasMember = () => existsSync(`${project.folder}/.local/state/democracy`);
  await project.until("the build ends", () => build.exitCode !== null || hasMember(), 900_000);
  assertEquals([build.exitCode, hasMember()], [0, false], project.output);
}

async function assertTakesTurns(project, { output, entry }) {
  const start = () => serve(project, ["node", `${output}/${entry}`], { NEXT_MANUAL_SIG_HANDLE: "true" });
  const servers = [await start(), await start()];
  for (const server of servers) {
    const { members } = await server.answer(({ members }) => members.length > 1);
    assertEquals(members.sort(), servers.map(({ id }) => id).sort());
  }
  await assertHandsOver(project, servers.map(({ child }) => child));
  assertEquals(project.output.match(/Migrating/gu).length, 1);
}

/** Nothing listens at the database's port, so the migration is still pending when the signal comes. */
async function assertStopsUnmigrated(project, { output, entry }) {
  const PORT = `${await freePort()}`;
  const child = project.start(["node", `${output}/${entry}`], {
    DATABASE_URL: `postgres://app@127.0.0.1:${await freePort()}/app`,
    DEMOCRACY_SOURCE: "127.0.0.1:0",
    HOST: "127.0.0.1",
    HOSTNAME: "127.0.0.1",
    PORT,
  });
  await project.until("the migration waits", () => project.output.includes("migration-1"));
  const status = fetch(`http://127.0.0.1:${PORT}/member`).then(({ status }) => status, () => "no answer");
  await sleep(500); // lets the request arrive; one that comes late gets no answer either
  const closed = once(child, "close");
  Deno.kill(child.pid, "SIGTERM");
  await closed;
  assertEquals(await status, "no answer");
  assertEquals(project.output.match(/ClosedError|Listening on/gu), null, project.output);
}

async function assertExitsUnmigrated(project, { output, entry }) {
  // The example's migration only prints, so the build needs no change to make it fail.
  project.write(
    "refuse.cjs",
    'console.log = (text) => { if (text === "Migrating") throw new Error("no such column"); };',
  );
  const variables = { HOST: "127.0.0.1", HOSTNAME: "127.0.0.1", PORT: `${await freePort()}` };
  const child = project.start(["node", "--require", "./refuse.cjs", `${output}/${entry}`], variables);
  await project.until("it prints the error", () => /JobError.*no such column/su.test(project.output));
  await project.until("it exits with 1", () => child.exitCode === 1);
}

/** Each server has its own home directory, like a container, so it finds no proof of the last one's end. */
async function assertDeploys(project, { name, output, entry }) {
  await using postgres = await startPostgres({ settings: { fsync: "off" } });
  using image = temporaryFolder();
  // SvelteKit's build leaves out the dependencies.
  const needs = name === "sveltekit" ? ["node_modules", "package.json"] : [];
  for (const path of needs) await Deno.symlink(`${project.folder}/${path}`, `${image.cwd}/${path}`);
  await Deno.rename(`${project.folder}/${output}`, `${image.cwd}/app`);
  const start = () =>
    serve(project, ["node", `${image.cwd}/app/${entry}`], {
      DATABASE_URL: postgres.url,
      DEMOCRACY_SOURCE: "127.0.0.1:0",
      HOME: Deno.makeTempDirSync({ dir: project.folder }),
    });
  holdReport(project);
  if (name === "next") {
    // Next.js cuts the run off.
    for (let deploy = 0; deploy < 4; deploy++) {
      const { child } = await start();
      const { at } = await project.until("a report is held", () => project.steps("held")[deploy]);
      assertEquals(at, project.steps("held")[0].at, `the firing should run again:\n${project.output}`);
      Deno.kill(child.pid, "SIGTERM");
      await project.until("the server has exited", () => child.exitCode !== null || child.signalCode !== null);
    }
    assertEquals(
      project.output.match(/.*may not learn of its end.*/gu),
      null,
      "the build should have the witness's thread",
    );
  } else {
    await terminateInReport(project, [(await start()).child]);
    await start();
    await project.assertReports(2);
  }
  assertEquals(project.output.match(/Migrating/gu).length, 1, "Postgres should remember the migration");
}

for (const framework of FRAMEWORKS) {
  const { name, flags, job, output, entry } = framework;
  Deno.test(skipIf(await missingServer("postgres"), [name, ...flags].join(" ")), async ({ step }) => {
    await using project = new Project();
    const scene = (title, play) => step(title, () => play(project, framework).finally(() => project.reset()));
    await project.installExample(name);
    await scene("it starts as it is", assertStarts);
    project.write(job, REPORT);
    await scene("edits leave one member and one schedule", name === "next" ? assertKeepsMember : assertReplacesMember);
    if (!await scene("the build starts no member", assertBuilds)) return;
    await scene("it exits with 1 without a store", () => assertRefusesLocal(project, ["node", `${output}/${entry}`]));
    await scene("two servers have a member each, and hand over after a running job", assertTakesTurns);
    await scene("it exits with 1 when its member fails", () => assertExitsOnFailure(project, `${output}/${entry}`));
    await scene("it exits with 1 when its migration fails", assertExitsUnmigrated);
    // Nuxt serves before the migration, and answers the requests that wait for it with an error.
    if (name !== "nuxt") await scene("a signal before the migration ends it quietly", assertStopsUnmigrated);
    await scene("on Postgres, a deploy of the only server loses no running job", assertDeploys);
  });
}
