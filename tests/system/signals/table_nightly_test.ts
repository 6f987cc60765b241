/** The table of signals in the latest Node, and in Bun. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { installProgram, testRows } from "./table.ts";

const project = await installProgram();
addEventListener("unload", () => project[Symbol.dispose]());

testRows(project, await fetchRuntime("Node", "latest", OUTPUT));
testRows(project, await fetchRuntime("Bun", "1", OUTPUT));
