/**
 * Has the last release write the fixtures that it lacks, from the package that its own script builds.
 *
 * @module
 */

import { existsSync, readdirSync } from "node:fs";
import { mustRun } from "../../../support/base/process.ts";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { fenceFixtureOf, writeFenceRows } from "./fence_rows.ts";
import { fixturePath } from "./fixtures.ts";
import { treeOf } from "./history.ts";
import { MARKED_RUNS, writeMarkedRuns } from "./marked_runs.ts";
import { FOR_MEMBERS, install } from "./projects.ts";
import { fixtureOf, scenesOf, writeRecords } from "./records.ts";
import { writeTokens } from "./stored.ts";
import { Stores } from "./stores.ts";

const { commit, fences = [] } = LAST_RELEASE;
const lacks = (name: string): boolean => !existsSync(fixturePath(commit, name));

using tree = await treeOf(commit);
// Without JSR, every machine builds the same way.
await mustRun(Deno.execPath(), ["run", "--quiet", "-A", "scripts/build_npm.ts"], {
  ...tree,
  env: { JSR_URL: "file:///none/" },
});
const tarball = readdirSync(`${tree.cwd}/npm`).find((name) => name.endsWith(".tgz"));
using project = await install([FOR_MEMBERS], `${tree.cwd}/npm/${tarball}`);
if (lacks("leases.json")) await writeTokens(commit, project);
if (lacks(MARKED_RUNS)) await writeMarkedRuns(commit);
await using stores = new Stores();
for (const scene of scenesOf(LAST_RELEASE)) if (lacks(fixtureOf(scene))) await writeRecords(scene, project, stores);
for (const kind of fences) if (lacks(fenceFixtureOf(kind))) await writeFenceRows(commit, kind, project, stores);
console.log(`Wrote ${fixturePath(commit, "")}`);
