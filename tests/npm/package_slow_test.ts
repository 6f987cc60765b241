/** The npm package in the local Node. */

import { NPM, runtimeAt } from "../../scripts/npm/runtimes.ts";
import { mustRun } from "../support/harness/process.ts";
import { createProject, installInto, TARBALL, testFile, testRuntimes } from "./project.ts";

const node = await runtimeAt("Node", "node");
const folder = await createProject();
await testRuntimes([node], folder);

await installInto(`${folder}/commonjs`, [TARBALL, "jest@30", "jest29@npm:jest@29", "kubernetes-models@4"], "commonjs");
for (const file of ["endings_deno.mjs", "types.mjs", "commonjs.mjs", "image.mjs"]) testFile(node, folder, file);

await installInto(`${folder}/yarn`, ["@yarnpkg/cli-dist@4"]);
testFile(node, folder, "yarn.mjs");

Deno.test("publint and attw find nothing", async () => {
  const cwd = `${folder}/lint`;
  await installInto(cwd, ["publint@^0.3", "@arethetypeswrong/cli@^0.18"]);
  await mustRun(NPM, ["exec", "--no", "--", "publint", "--strict", TARBALL], { cwd });
  await mustRun(NPM, ["exec", "--no", "--", "attw", TARBALL], { cwd });
});
