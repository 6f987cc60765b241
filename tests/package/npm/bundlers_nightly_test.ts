/** The npm package with further bundlers. */

import { dirname } from "node:path";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime, runtimeAt } from "../../../support/base/runtimes.ts";
import { createProject, installByDeno, testFile } from "./project.ts";

const BUNDLERS = ["rollup", "@rollup/plugin-node-resolve", "vite", "webpack"];

const node = await runtimeAt("Node", "node");
const folder = await createProject(installByDeno);

await installByDeno(`${folder}/bundlers`, ...BUNDLERS);
const bun = await fetchRuntime("Bun", "1", OUTPUT);
await Deno.symlink(dirname(dirname(bun.program)), `${folder}/bundlers/node_modules/bun`);
testFile(node, folder, "further_bundlers.mjs");
