/** The npm package with bundlers, and beside other packages. */

import { readConfig } from "../../../support/base/config.ts";
import { INLINED, rangesOf } from "../../../scripts/npm/manifest.ts";
import { runtimeAt } from "../../../support/base/runtimes.ts";
import { installPackages } from "../../../support/harness/packages.ts";
import { createProject, emptyProject, installByDeno, testFile } from "./project.ts";

const BUNDLERS = ["esbuild", "webpack"];

const node = await runtimeAt("Node", "node");
const folder = await createProject(installByDeno);

// Some tests bundle the sources, which import these.
const inlined = Object.entries(rangesOf(await readConfig(), INLINED)).map((each) => each.join("@"));
await installByDeno(`${folder}/bundlers`, ...BUNDLERS, ...inlined);
testFile(node, folder, "bundlers.mjs");

await installPackages(emptyProject(`${folder}/examples`), ["vitest", "bullmq", "ioredis"]);
testFile(node, folder, "third_party.mjs");
