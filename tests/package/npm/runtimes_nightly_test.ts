/** The npm package in other versions of Node, and in Bun. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { createProject, testRuntimes } from "./project.ts";

const nodes = ["22", "24", "latest"].map((version) => fetchRuntime("Node", version, OUTPUT));
await testRuntimes(await Promise.all([...nodes, fetchRuntime("Bun", "1", OUTPUT)]), await createProject());
