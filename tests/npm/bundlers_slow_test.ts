/** The npm package with bundlers, and beside other packages. */

import { INLINED, rangesOf, readConfig } from "../../scripts/npm/manifest.ts";
import { runtimeAt } from "../../scripts/npm/runtimes.ts";
import { capture } from "../support/harness/process.ts";
import { createProject, installInto, TARBALL, testFile } from "./project.ts";

const BUNDLERS = ["esbuild@^0.28", "rollup@^4", "@rollup/plugin-node-resolve@^16", "vite@^7", "webpack@^5", "bun@1"];

const node = await runtimeAt("Node", "node");
const folder = await createProject();

// Some tests bundle the sources, which import these.
const inlined = Object.entries(rangesOf(await readConfig(), INLINED)).map((each) => each.join("@"));
await installInto(`${folder}/bundlers`, [TARBALL, ...BUNDLERS, ...inlined]);
// npm may refuse to run the script that fetches the executable.
await capture("node", ["install.js"], { cwd: `${folder}/bundlers/node_modules/bun` });
testFile(node, folder, "bundlers.mjs");

await installInto(`${folder}/examples`, ["vitest@^4", "bullmq@^6", "ioredis@^5"]);
testFile(node, folder, "third_party.mjs");
