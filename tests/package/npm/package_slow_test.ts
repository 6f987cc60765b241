/** The npm package in the local Node. */

import { runtimeAt } from "../../../scripts/npm/runtimes.ts";
import { installPackages, installWith } from "../../support/harness/packages.ts";
import { mustRun } from "../../../scripts/base/process.ts";
import { createProject, emptyProject, TARBALL, testFile, testRuntimes } from "./project.ts";

const node = await runtimeAt("Node", "node");
const folder = await createProject();
await testRuntimes([node], folder);

const commonjs = emptyProject(`${folder}/commonjs`, "commonjs");
await installWith(commonjs, TARBALL, ["jest@30", "jest29@npm:jest@29", "kubernetes-models@4"]);
for (const file of ["endings_deno.mjs", "types.mjs", "commonjs.mjs", "image.mjs"]) testFile(node, folder, file);

await installPackages(emptyProject(`${folder}/yarn`), ["@yarnpkg/cli-dist@4"]);
testFile(node, folder, "yarn.mjs");

Deno.test("publint and attw find nothing", async () => {
  const cwd = emptyProject(`${folder}/lint`);
  await installPackages(cwd, ["publint@^0.3", "@arethetypeswrong/cli@^0.18"]);
  await mustRun(`${cwd}/node_modules/.bin/publint`, ["--strict", TARBALL], { cwd });
  await mustRun(`${cwd}/node_modules/.bin/attw`, [TARBALL], { cwd });
});
