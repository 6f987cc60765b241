/** Runs the programs and the command of every release in the oldest Node that the package supports. */

import { assertEquals } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { lostFacts } from "./command.ts";
import { consumerBreaks, CONSUMERS } from "./consumer.ts";
import { FOR_CONSUMERS, install } from "./projects.ts";

const OLDEST_NODE = "20.0.0";

Deno.test(`the consumers and the command run in Node ${OLDEST_NODE}`, async () => {
  using today = await install([FOR_CONSUMERS]);
  const old = { cwd: today.cwd, node: (await fetchRuntime("Node", OLDEST_NODE, OUTPUT)).program };
  assertEquals([...await consumerBreaks(old, CONSUMERS), ...await lostFacts(old)], []);
});
