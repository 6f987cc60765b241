/** The table of signals in the local Node. Deno and Bun play their own rows, and the others in a full run. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime, runtimeAt } from "../../../support/base/runtimes.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { installProgram, peculiarRows, ROWS, testRows } from "./table.ts";

const project = await installProgram();
addEventListener("unload", () => project[Symbol.dispose]());

const rows = IS_FULL_RUN ? ROWS : peculiarRows();
testRows(project, await runtimeAt("Node", "node"));
testRows(project, await runtimeAt("Deno", Deno.execPath()), rows);
testRows(project, await fetchRuntime("Bun", "1", OUTPUT), rows);
if (IS_FULL_RUN) testRows(project, await fetchRuntime("Node", "latest", OUTPUT));
