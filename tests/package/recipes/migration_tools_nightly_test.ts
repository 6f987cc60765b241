/** Every row of the manual's tables of migration tools. MikroORM 7 needs Node 22. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { ROWS, testTools } from "./migration_tools.ts";

testTools([...ROWS.keys()], (await fetchRuntime("Node", "22", OUTPUT)).program);
