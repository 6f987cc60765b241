/** The npm package with TypeScript, Jest, Yarn, the Dockerfile and the linters of packages. */

import { runtimeAt } from "../../../support/base/runtimes.ts";
import { installPackages, installWith } from "../../../support/harness/packages.ts";
import { mustRun } from "../../../support/base/process.ts";
import { createProject, emptyProject, installByDeno, TARBALL, testFile } from "./project.ts";

const node = await runtimeAt("Node", "node");
const folder = await createProject(installByDeno, "typescript@^7", "typescript5@npm:typescript@5", "@types/node@^26");

const commonjs = emptyProject(`${folder}/commonjs`, "commonjs");
// Jest cannot require version 5 of kubernetes-models, which is only an ES module.
await installWith(commonjs, TARBALL, ["jest@30", "jest29@npm:jest@29", "kubernetes-models@4"]);
for (const file of ["types.mjs", "commonjs.mjs", "image.mjs"]) testFile(node, folder, file);

await installPackages(emptyProject(`${folder}/yarn`), ["@yarnpkg/cli-dist@4"]);
testFile(node, folder, "yarn.mjs");

Deno.test("publint and attw find nothing", async () => {
  const cwd = emptyProject(`${folder}/lint`);
  await installPackages(cwd, ["publint@^0.3", "@arethetypeswrong/cli@^0.18"]);
  await mustRun(`${cwd}/node_modules/.bin/publint`, ["--strict", TARBALL], { cwd });
  await mustRun(`${cwd}/node_modules/.bin/attw`, [TARBALL], { cwd });
});
