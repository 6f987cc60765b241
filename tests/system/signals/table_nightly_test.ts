/** The table of signals in the latest Node and in Bun, and the rest of it in Deno. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime, runtimeAt } from "../../../support/base/runtimes.ts";
import { installProgram, rowsInDeno, testRows } from "./table.ts";

const project = await installProgram();
addEventListener("unload", () => project[Symbol.dispose]());

testRows(project, await runtimeAt("Deno", Deno.execPath()), rowsInDeno("nightly"));
testRows(project, await fetchRuntime("Node", "latest", OUTPUT));
testRows(project, await fetchRuntime("Bun", "1", OUTPUT));
