/** The npm package with bundlers, and beside other packages. */

import { dirname } from "node:path";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { INLINED, rangesOf, readConfig } from "../../../scripts/npm/manifest.ts";
import { fetchRuntime, runtimeAt } from "../../../scripts/npm/runtimes.ts";
import { installPackages, installWith } from "../../support/harness/packages.ts";
import { createProject, emptyProject, TARBALL, testFile } from "./project.ts";

const BUNDLERS = ["esbuild@^0.28", "rollup@^4", "@rollup/plugin-node-resolve@^16", "vite@^7", "webpack@^5"];

const node = await runtimeAt("Node", "node");
const folder = await createProject();

// Some tests bundle the sources, which import these.
const inlined = Object.entries(rangesOf(await readConfig(), INLINED)).map((each) => each.join("@"));
await installWith(emptyProject(`${folder}/bundlers`), TARBALL, [...BUNDLERS, ...inlined]);
const bun = await fetchRuntime("Bun", "1", OUTPUT);
await Deno.symlink(dirname(dirname(bun.program)), `${folder}/bundlers/node_modules/bun`);
testFile(node, folder, "bundlers.mjs");

await installPackages(emptyProject(`${folder}/examples`), ["vitest@^4", "bullmq@^6", "ioredis@^5"]);
testFile(node, folder, "third_party.mjs");
