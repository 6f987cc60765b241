/**
 * Installs the package by the documented commands, into projects outside the checkout.
 *
 * @module
 */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { readdirSync, symlinkSync } from "node:fs";
import { pathToFileURL } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { INSTALL, NPM } from "../../support/base/runtimes.ts";
import { commandsLike, docBlock, docBlocks } from "../../support/harness/doc_pages.ts";
import { IS_FULL_RUN } from "../../support/base/full_run.ts";
import { type Folder, repositoryCopy, temporaryFolder } from "../repository_copy.ts";
import { capture, mustRun } from "../../support/base/process.ts";

/** What the manual calls the clone. */
export const CLONE = "/path/to/democracy";

const MAIN = `import { Democracy } from "@polis/democracy";
  const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], timeout: 30_000, quarantine: "until-idle" });
  await democracy.lead(() => console.log("leading"));
  await democracy.close();`;

/** Runs a command that must succeed, and returns its output. It looks for programs in `tools` first. */
export async function run(command: string, { cwd }: Folder, tools?: Folder): Promise<string> {
  const PATH = [...tools ? [tools.cwd] : [], Deno.env.get("PATH")].join(":");
  const line = command.replace(/^deno /u, `"${Deno.execPath()}" `);
  const { ok, stdout, stderr } = await capture("sh", ["-c", line], { cwd, env: { PATH }, timeout: 280_000 });
  assert(ok, `"${command}" should succeed: ${stdout.slice(-2000)}${stderr}`);
  return stdout;
}

/** Returns a project with these files, and with `main.mjs`, which prints "leading". */
function projectWith(files: Record<string, string>): Folder {
  const project = temporaryFolder();
  for (const [name, text] of Object.entries({ "main.mjs": MAIN, ...files })) {
    Deno.writeTextFileSync(`${project.cwd}/${name}`, text);
  }
  return project;
}

/** Installs the package, uses its library and its command, and returns the names of its files. */
export async function install(command: string, npmrc: string, tools?: Folder): Promise<string[]> {
  using project = projectWith({ "package.json": "{}", ".npmrc": `audit=false\n${npmrc}` });
  await run(command, project, tools);
  assertEquals(await run("node main.mjs", project), "leading\n");
  assertEquals(await run("deno run --quiet -A main.mjs", project), "leading\n");
  if (IS_FULL_RUN) {
    // Linked sources are checked with the project's compiler options.
    const imports = Object.keys(config.exports).map((entry) => `import "${config.name}${entry.slice(1)}";`);
    Deno.writeTextFileSync(`${project.cwd}/entries.ts`, imports.join("\n"));
    await run("deno check entries.ts", project);
  }
  assertStringIncludes(await run("npx @polis/democracy --version", project, tools), config.version);
  return readdirSync(`${project.cwd}/node_modules/@polis/democracy`, { recursive: true, encoding: "utf8" }).sort();
}

/** Returns a git repository with the checkout's files. */
export async function freshClone(): Promise<Folder> {
  const clone = repositoryCopy();
  for (const args of [["init"], ["add", "."], ["commit", "--no-gpg-sign", "--message", "All files"]]) {
    await mustRun("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], clone);
  }
  return clone;
}

/** Returns a folder with the programs `npm` and `npx` of that version. */
async function toolsWith(npm: string): Promise<Folder> {
  const tools = temporaryFolder();
  await mustRun(NPM, [...INSTALL, "--prefix", tools.cwd, `npm@${npm}`]);
  for (const name of ["npm", "npx"]) symlinkSync(`node_modules/.bin/${name}`, `${tools.cwd}/${name}`);
  return tools;
}

/** With that version of npm, packs and installs the tarball as the manual says, and then installs from git. */
export async function holdInstalls(t: Deno.TestContext, clone: Folder, npm: string): Promise<void> {
  using tools = await toolsWith(npm);
  const name = `npm ${(await run("npm --version", clone, tools)).trim()}`;
  let packed: string[] = [];
  await t.step(`${name} packs and installs the tarball`, async () => {
    const first = (await docBlocks()).find(({ path, text }) =>
      path === "docs/reference/installing.md" && /build:npm/u.test(text)
    );
    const [build, command] = first!.text.split("\n");
    await run(build!, clone, tools);
    packed = await install(command!.replace(CLONE, clone.cwd), "", tools);
  });
  await t.step(`${name} installs the same files from git`, async () => {
    const [command] = await commandsLike(/^npm install git\+file/u);
    const local = command!.replace(`file://${CLONE}`, pathToFileURL(clone.cwd).href);
    assertEquals(await install(local, await docBlock("ini", "allow-git"), tools), packed);
  });
}
