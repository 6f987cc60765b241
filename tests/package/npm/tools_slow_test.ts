/** The npm package with TypeScript, Jest, Yarn, the Dockerfile and the linters of packages. */

import { runtimeAt } from "../../../support/base/runtimes.ts";
import { installPackages, installWith } from "../../../support/harness/packages.ts";
import { mustRun } from "../../../support/base/process.ts";
import { oldest } from "../../../support/base/versions.ts";
import { inFullRun } from "../../../support/base/full_run.ts";
import { createProject, emptyProject, installByDeno, TARBALL, testFile } from "./project.ts";

const node = await runtimeAt("Node", "node");
const folder = await createProject(
  installByDeno,
  "typescript",
  `typescript5@npm:${oldest("typescript")}`,
  "@types/node",
);

const commonjs = emptyProject(`${folder}/commonjs`, "commonjs");
// Jest cannot require version 5 of kubernetes-models, which is only an ES module.
await installWith(commonjs, TARBALL, [
  "jest",
  ...inFullRun(`oldest-jest@npm:${oldest("jest")}`),
  oldest("kubernetes-models"),
]);
for (const file of ["types.mjs", "commonjs.mjs", "image.mjs"]) testFile(node, folder, file);

await installPackages(emptyProject(`${folder}/yarn`), ["@yarnpkg/cli-dist"]);
testFile(node, folder, "yarn.mjs");

Deno.test("publint and attw find nothing", async () => {
  const cwd = emptyProject(`${folder}/lint`);
  await installPackages(cwd, ["publint", "@arethetypeswrong/cli"]);
  await mustRun(`${cwd}/node_modules/.bin/publint`, ["--strict", TARBALL], { cwd });
  await mustRun(`${cwd}/node_modules/.bin/attw`, [TARBALL], { cwd });
});
