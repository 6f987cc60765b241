/** The table of signals in the local Node and Deno, and its rows that are about Bun. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime, runtimeAt } from "../../../support/base/runtimes.ts";
import { installProgram, ROWS, rowsInDeno, testRows } from "./table.ts";

const project = await installProgram();
addEventListener("unload", () => project[Symbol.dispose]());

testRows(project, await runtimeAt("Node", "node"));
testRows(project, await runtimeAt("Deno", Deno.execPath()), rowsInDeno("slow"));
testRows(project, await fetchRuntime("Bun", "1", OUTPUT), ROWS.filter(({ only }) => only !== undefined));
