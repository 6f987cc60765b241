/** Several `node examples/start.mjs` at once, with a script in the place of npm. */

import { assertEquals } from "@std/assert";
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { temporaryFolder } from "../../repository_copy.ts";
import { Child } from "../../../support/harness/child.ts";
import { ROOT } from "../../../support/base/process.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { until } from "../../../support/harness/waiting.ts";
import { skipIf } from "../../tools.ts";

/** As in npm, the package's folder appears before the install is complete. An install waits for the file `go`. */
const NPM = `#!/bin/sh
echo "$1" >>"$CLONE/log"
[ "$1" = install ] || exit 0
mkdir -p node_modules/@polis/democracy && : >node_modules/@polis/democracy/package.json
echo $$ >"$CLONE/installer"
until [ -e "$CLONE/go" ] || [ ! -e "$CLONE" ]; do sleep 0.02; done
echo installed >>"$CLONE/log"
`;

/** Starts the example twice, the second time during the first install, and resolves once the second start waits. */
async function startTwice(clone) {
  for (const folder of ["bin", "npm", "examples/app"]) mkdirSync(`${clone}/${folder}`, { recursive: true });
  for (const file of ["npm/package.tgz", "examples/app/package.json"]) writeFileSync(`${clone}/${file}`, "");
  for (const file of ["start.mjs", "lock.mjs"]) cpSync(`${ROOT}/examples/${file}`, `${clone}/examples/${file}`);
  writeFileSync(`${clone}/bin/npm`, NPM, { mode: 0o755 });
  const env = { CLONE: clone, PATH: `${clone}/bin:${Deno.env.get("PATH")}` };
  const start = () => new Child(["node", "examples/start.mjs", "app"], { cwd: clone, env });
  const installer = () => existsSync(`${clone}/installer`) && Number(readFileSync(`${clone}/installer`, "utf8"));
  const first = start();
  await until("the first installs", () => installer() > 0, 60_000);
  const second = start();
  await until("the second waits or ends", () => second.stderr.includes("Waiting for") || second.isOver, 60_000);
  return {
    first,
    second,
    installer: installer(),
    allow: () => writeFileSync(`${clone}/go`, ""),
    log: () => readFileSync(`${clone}/log`, "utf8").trim().replaceAll("\n", ", "),
  };
}

Deno.test(skipIf(LACKS.processGroups, "a second start waits for the first one's install, and uses it"), async () => {
  using clone = temporaryFolder();
  const { first, second, allow, log } = await startTwice(clone.cwd);
  allow();
  assertEquals([(await first.over).code, (await second.over).code], [0, 0], first.stderr + second.stderr);
  assertEquals(log(), "run, install, installed, start, start");
});

Deno.test(skipIf(LACKS.processGroups, "a start installs again after the holder of the lock was killed"), async () => {
  using clone = temporaryFolder();
  const { first, second, installer, allow, log } = await startTwice(clone.cwd);
  first.signal("SIGKILL");
  Deno.kill(installer, "SIGKILL");
  await first.over;
  allow();
  await until("the second ends", () => second.isOver, 60_000);
  assertEquals(log(), "run, install, run, install, installed, start", second.stderr);
});

Deno.test("git ignores what a start leaves in the examples", async () => {
  const left = ["examples/.lock/1", "examples/next/AGENTS.md"];
  using clone = temporaryFolder();
  cpSync(`${ROOT}/examples/.gitignore`, `${clone.cwd}/examples/.gitignore`);
  await new Child(["git", "init", "-q"], { cwd: clone.cwd }).over;
  const git = new Child(["git", "check-ignore", ...left], { cwd: clone.cwd });
  await git.over;
  assertEquals(git.stdout.trim().split("\n"), left);
});
