/** Runs the consumers in the oldest versions of Node that the package's `engines` allows. */

import { assertEquals } from "@std/assert";
import manifest from "../../../package.json" with { type: "json" };
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { consumerBreaks, CONSUMERS, consumersProject } from "./compile.ts";

for (const [version] of manifest.engines.node.matchAll(/\d+\.\d+/gu)) {
  Deno.test(`the consumers run in Node ${version}.0`, async () => {
    using project = await consumersProject();
    const { program } = await fetchRuntime("Node", `${version}.0`, OUTPUT);
    assertEquals(await consumerBreaks({ cwd: project.cwd, node: program }, CONSUMERS), []);
  });
}
