/** The npm package in the local Node. */

import { runtimeAt } from "../../../support/base/runtimes.ts";
import { ifFull } from "../../../support/base/full_run.ts";
import { createProject, testFile, testRuntimes } from "./project.ts";

const node = await runtimeAt("Node", "node");
const folder = await createProject();
await testRuntimes([node], folder);
ifFull(testFile)(node, folder, "endings_deno.mjs");
