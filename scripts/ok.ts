/**
 * `deno task ok`: runs every check that a change must pass.
 *
 * @module
 */

import { CHECKS } from "./checks.ts";
import { runSteps, type Step } from "./steps.ts";
import { portableTests, testFilesInLanes } from "./test.ts";
import { testNpm } from "./test_npm.ts";

const STEPS: readonly Step[] = [
  ...CHECKS,
  { name: "tests", run: () => portableTests() },
  { name: "npm package in the local Node", run: () => testNpm({ here: true, others: [] }) },
  { name: "earlier releases", run: () => testFilesInLanes(["tests/releases/releases_test.ts"]) },
];

if (import.meta.main) Deno.exit(await runSteps(STEPS));
