/** Runs every documented `deno task bench` command with `--smoke`. */

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { cpSync, rmSync } from "node:fs";
import { parseArguments, sectionsOf } from "../../../scripts/bench.ts";
import { parseKubernetesArguments } from "../../../scripts/bench/kubernetes/arguments.ts";
import { parsePeersArguments } from "../../../scripts/bench/peers/arguments.ts";
import { labelOf } from "../../../scripts/bench/peers/contender.ts";
import type { Row } from "../../../scripts/bench/peers/outcome.ts";
import { parseRecoveryArguments } from "../../../scripts/bench/recovery/arguments.ts";
import { parseSchedulesArguments } from "../../../scripts/bench/schedules/arguments.ts";
import { follow, mustRun } from "../../../support/base/process.ts";
import { SMOKE_NOTICE } from "../../../support/harness/smoke.ts";
import { runJobs } from "../../../support/harness/lanes.ts";
import { commandsLike } from "../../../support/harness/doc_pages.ts";
import { repositoryCopy } from "../../repository_copy.ts";
import { skipIf } from "../../tools.ts";

/** Commands that run at once. They mostly wait for leases to end. */
const LANES = 3;
/** Time allowed for one command, in ms. */
const LIMIT = 900_000;

/** A command that has succeeded. */
interface Run {
  readonly args: readonly string[];
  readonly output: string;
  /** Reads a file of its report. */
  read(path: string): string;
}

function checkSections({ args, output }: Run): void {
  for (const { name } of sectionsOf(parseArguments(args).only)) {
    const [, body = ""] = new RegExp(`^${name}: .*\\n([^]*?)^ {2}[\\d.]+ s$`, "mu").exec(output) ?? [];
    if (new RegExp(`^${name}: .*\\n {2}skipped: `, "mu").test(output)) continue;
    assertMatch(body, /\| report \| -?\d/u, `${name} should print a figure`);
    assert(!/\| 0( {2}\(.*)?$/mu.test(body), `each figure of ${name} should have a sample`);
  }
  assertMatch(output, /^figure +target +median/mu, "the run should end with a table");
}

function checkFootprint({ output }: Run): void {
  for (const row of ["Node \\S+ +empty worker", "Node \\S+ +package", "Deno \\S+ +package", "Deno \\S+ +sources"]) {
    const ratio = row.endsWith("worker") ? "" : " +[\\d.]+";
    const added = " +[+-][\\d.]+";
    assertMatch(
      output,
      new RegExp(`^${row}${added}${ratio}(${added}){4}`, "mu"),
      `the table should have figures for ${row}`,
    );
  }
}

function checkPeers({ args, output, read }: Run): void {
  const { contenders, scenes } = parsePeersArguments(args.filter((arg) => arg !== "--peers"));
  const rows: Row[] = JSON.parse(read("bench_peers/peers.json"));
  for (const contender of contenders) {
    const label = labelOf(contender);
    // Only some systems can resign, and only some have a store.
    const measures = scenes.filter((scene) => scene !== "resign")
      .filter((scene) => scene !== "outage" || contender.store !== undefined)
      .map((scene) => scene === "steady" ? "cpu" : scene === "outage" ? "leaderless" : scene);
    if (measures.length === 0 || output.includes(`${label}, 3 members: skipped: `)) continue;
    const row = rows.find(({ contender }) => labelOf(contender) === label);
    assertEquals(measures.filter((name) => !row?.outcome[name].length), [], `${label} should have these samples`);
    assertMatch(output, new RegExp(`^${label} +3 `, "mu"), `the table should have ${label}`);
  }
}

function checkRecovery({ args, output }: Run): void {
  if (output.includes("recovery: skipped: ")) return;
  for (const { title } of parseRecoveryArguments(args).scenes) {
    const row = output.split("\n").find((line) => line.startsWith(`| ${title} `)) ?? "";
    const cells = row.split("|").slice(2, -2);
    assert(cells.some((cell) => /\d/u.test(cell)), `the table should have a figure for "${title}"`);
  }
}

function checkSchedules({ args, output }: Run): void {
  if (output.includes("schedules: skipped: ")) return;
  for (const { system: { name } } of parseSchedulesArguments(args).trials) {
    const row = output.split("\n").find((line) => line.startsWith(`${name}  `)) ?? "";
    assertMatch(row.slice(name.length), /^( +([\d.]+|-))+$/u, `the table should have figures for ${name}`);
  }
}

function checkKubernetes({ args, output }: Run): void {
  if (output.includes("kubernetes: skipped: ")) return;
  for (const title of parseKubernetesArguments(args).scenes.flatMap(({ rows }) => rows)) {
    const row = output.split("\n").find((line) => line.startsWith(`| ${title} `)) ?? "";
    assertMatch(row, /\| \d/u, `the table should have a figure for "${title}"`);
  }
}

/** The first flag that a command has selects its check. */
const CHECKS = Object.entries({
  "--footprint": checkFootprint,
  "--kubernetes": checkKubernetes,
  "--peers": checkPeers,
  "--recovery": checkRecovery,
  "--schedules": checkSchedules,
});

async function smoke(command: string, options, t): Promise<void> {
  const args = [...command.split(" ").slice(3), "--smoke"];
  const reports = `${options.cwd}/tmp/smoke`;
  rmSync(reports, { recursive: true, force: true });
  let output = "";
  const task = follow(Deno.execPath(), ["task", "bench", ...args], options, (text) => output += text);
  const limit = setTimeout(task.kill, LIMIT);
  const { code } = await task.ended;
  clearTimeout(limit);
  for (const line of new Set(output.match(/.*skipped(?!: its lease is too short for a smoke run).*/gu))) {
    await t.step({ name: line.trim(), ignore: true, fn() {} });
  }
  try {
    assertEquals(code, 0, "the exit code");
    assertStringIncludes(output, SMOKE_NOTICE);
    const check = CHECKS.find(([flag]) => args.includes(flag))?.[1] ?? checkSections;
    check({ args, output, read: (path) => Deno.readTextFileSync(`${reports}/${path}`) });
  } catch (cause) {
    throw new Error(`"${command} --smoke" should succeed and report its figures:\n${output}`, { cause });
  }
}

Deno.test(skipIf(Deno.build.os !== "linux" && "some need Linux", "the documented benchmarks run"), async (t) => {
  // Each lane has its own copy, because the commands install packages and write reports. One build serves all.
  using stack = new DisposableStack();
  const copies = Array.from({ length: LANES }, () => stack.use(repositoryCopy()).cwd);
  // The footprint asks git for the files to publish.
  for (const cwd of copies) for (const args of [["init"], ["add", "."]]) await mustRun("git", args, { cwd });
  await mustRun(Deno.execPath(), ["task", "build:npm"], { cwd: copies[0] });
  for (const copy of copies.slice(1)) cpSync(`${copies[0]}/npm`, `${copy}/npm`, { recursive: true });
  const jobs = (await commandsLike(/^deno task bench\b/u)).map((name) => ({
    // Steps can overlap only without sanitizers.
    run: (env, lane) =>
      t.step({
        name,
        sanitizeOps: false,
        sanitizeResources: false,
        sanitizeExit: false,
        fn: (step) => smoke(name, { cwd: copies[lane], env }, step),
      }),
  }));
  await runJobs(jobs, LANES);
});
