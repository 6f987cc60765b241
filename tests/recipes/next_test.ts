/** The recipe for Next.js, with Turbopack and webpack. */

import { assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { freeAddresses } from "../support/harness/addresses.ts";
import { sleep } from "../support/harness/waiting.ts";
import { docBlock } from "../doc_pages.ts";
import { Project, withPattern } from "./project.ts";
import { assertHandsOver } from "./shutdown.ts";

const NEXT = "node_modules/next/dist/bin/next";
const PACKAGES = ["next@16", "react@19", "react-dom@19", "typescript@^5", "@types/node@^20", "@types/react@19"];

/** Starts a server on loopback. `member()` asks its route. */
async function serve(project, args, variables = {}) {
  const [address] = await freeAddresses(1);
  const [HOSTNAME, PORT] = address.split(":");
  const child = project.start(["node", ...args], { ...variables, HOSTNAME, PORT });
  await project.until("the server listens", () => project.output.match(new RegExp(`${address}[^]*Ready`)));
  return { child, member: async () => await (await fetch(`http://${address}/member`)).json() };
}

/** Asks until the answer is the wanted one. */
async function answerOf(project, server, isWanted) {
  let answer, asking;
  await project.until(`the route answers with ${isWanted}`, () => {
    asking ??= server.member().then((given) => answer = given, () => {}).then(() => sleep(100)).finally(() =>
      asking = undefined
    );
    return answer !== undefined && isWanted(answer);
  });
  await asking;
  return answer;
}

async function assertBuilds(project, bundler) {
  await project.node(NEXT, "build", bundler);
  assertEquals(existsSync(`${project.folder}/.local/state/democracy`), false, "the build should start no member");
  const start = () => serve(project, [".next/standalone/server.js"], { NEXT_MANUAL_SIG_HANDLE: "true" });
  const servers = [await start(), await start()];
  const answers = [];
  for (const server of servers) answers.push(await answerOf(project, server, ({ members }) => members.length > 1));
  for (const { members } of answers) assertEquals(members.sort(), answers.map(({ id }) => id).sort());
  await assertHandsOver(project, servers.map(({ child }) => child));
}

async function assertReloads(project, bundler) {
  const server = await serve(project, [NEXT, "dev", bundler, "--hostname=127.0.0.1"]);
  await project.assertReports(2);
  const { id } = await server.member();
  project.edit("join.ts", "export async", `// edited for ${bundler}\nexport async`);
  project.edit("instrumentation.ts", "export async", `// edited for ${bundler}\nexport async`);
  project.edit("app/member/route.ts", "Response.json({", `Response.json({ "${bundler}": true,`);
  await answerOf(project, server, (answer) => answer[bundler]);
  await project.assertReports(3);
  const answer = await server.member();
  assertEquals([answer.id, answer.members], [id, [id]], "the first member should still be the only one");
}

Deno.test("Next.js", async (test) => {
  await using project = new Project();
  await project.install(PACKAGES);
  project.add(
    await docBlock("ts", "// instrumentation.ts"),
    withPattern(await docBlock("ts", "// join.ts")),
    await docBlock("ts", "// app/member/route.ts"),
    await docBlock("js", "// next.config.mjs"),
  );
  project.edit("next.config.mjs", "{", '{ output: "standalone",');
  for (const bundler of ["--turbopack", "--webpack"]) {
    await test.step(`${bundler}: the build has no member, and each server one`, () => assertBuilds(project, bundler));
    await project.reset();
    await test.step(`${bundler}: edits keep one member and one schedule`, () => assertReloads(project, bundler));
    await project.reset();
  }
});
