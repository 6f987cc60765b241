/**
 * Has each release write the fixtures that it lacks, from the package that its own script builds.
 *
 * @module
 */

import { deepStrictEqual } from "node:assert";
import { existsSync, readdirSync } from "node:fs";
import { mustRun } from "../../../scripts/base/process.ts";
import { factsOf } from "./command.ts";
import { consumerBreaks } from "./consumer.ts";
import { declarationsOf, publicNames } from "./declarations.ts";
import { fenceFixtureOf, writeFenceRows } from "./fence_rows.ts";
import { fixturePath, readFixture, writeFixture } from "./fixtures.ts";
import { treeOf } from "./history.ts";
import { FOR_CONSUMERS, FOR_MEMBERS, install } from "./projects.ts";
import { fixtureOf, scenesOf, writeRecords } from "./records.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { writeTokens } from "./stored.ts";
import { Stores } from "./stores.ts";

for (const [index, release] of RELEASES.entries()) {
  const { commit, consumers, fences = [] } = release;
  const lacks = (name: string): boolean => !existsSync(fixturePath(commit, name));
  const stored = [...scenesOf(release).map(fixtureOf), ...fences.map(fenceFixtureOf)];
  if (!["leases.json", "types.json", "command.json", ...stored].some(lacks)) continue;
  using tree = await treeOf(commit);
  // Without JSR, every machine builds the same way.
  await mustRun(Deno.execPath(), ["run", "--quiet", "-A", "scripts/build_npm.ts"], {
    ...tree,
    env: { JSR_URL: "file:///none/" },
  });
  const tarball = readdirSync(`${tree.cwd}/npm`).find((name) => name.endsWith(".tgz"));
  using project = await install([FOR_CONSUMERS, FOR_MEMBERS], `${tree.cwd}/npm/${tarball}`);
  if (lacks("leases.json")) {
    deepStrictEqual(await consumerBreaks(project, consumers), []);
    await writeTokens(commit, project, publicNames(project));
  }
  if (lacks("types.json")) writeFixture(commit, "types.json", declarationsOf(project));
  if (lacks("command.json")) {
    const earlier = new Set(RELEASES.slice(0, index).flatMap((each) => readFixture(each.commit, "command.json")));
    const facts = await factsOf(project);
    writeFixture(commit, "command.json", [...facts.difference(earlier)].sort());
  }
  await using stores = new Stores();
  for (const scene of scenesOf(release)) if (lacks(fixtureOf(scene))) await writeRecords(scene, project, stores);
  for (const kind of fences) if (lacks(fenceFixtureOf(kind))) await writeFenceRows(commit, kind, project, stores);
  console.log(`Wrote ${fixturePath(commit, "")}`);
}
