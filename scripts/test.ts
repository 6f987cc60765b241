/**
 * `deno task test [--quick | --slow | --nightly | --failed] [FILE | FOLDER]... [FLAG]...`: runs the quick tests,
 * another group, or the files that failed in the last run. A folder without a group means all of its tests but the
 * nightly ones. Other flags go to `deno test`.
 * `--part=NAME` keeps only the files of that part of CI. `--full` adds the slow tests' repetitions.
 * `--save-costs` stores what the slow files have cost.
 *
 * @module
 */

import { statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { ROOT } from "../support/base/process.ts";
import { lastFailed, saveFailed } from "./test/failed.ts";
import { isFurther } from "./test/further.ts";
import { type Group, groupOf, isIn, partOf, PARTS, testFiles } from "./test/groups.ts";
import { runFiles } from "./test/run_files.ts";
import { conclude } from "./test/tally.ts";

const SWITCHES = ["--full", "--save-costs"];

/** Returns the files that the arguments select, and the flags for `deno test`. Throws if a path selects nothing. */
export function select(args: readonly string[]): { files: string[]; flags: string[] } {
  const groups: Group[] = [];
  const places: string[] = [];
  const flags: string[] = [];
  let part: string | undefined;
  for (const [index, arg] of args.entries()) {
    const group = (["quick", "slow", "nightly"] as const).find((name) => arg === `--${name}`);
    if (group !== undefined) groups.push(group);
    else if (SWITCHES.includes(arg)) continue;
    else if (arg === "--failed") places.push(...lastFailed());
    else if (arg.startsWith("--part=")) part = arg.slice("--part=".length);
    else if (arg.startsWith("-") || args[index - 1] === "--filter" || flags.includes("--")) flags.push(arg);
    else places.push(relative(ROOT, resolve(ROOT, arg)).replaceAll("\\", "/"));
  }
  if (groups.length === 0) groups.push("quick", ...places.length > 0 ? ["check", "slow"] as const : []);
  const inGroups = testFiles().filter((file) => groups.includes(groupOf(file)));
  const named = places.flatMap((place) => {
    if (statSync(resolve(ROOT, place), { throwIfNoEntry: false })?.isFile()) return [place];
    const found = inGroups.filter((file) => isIn(file, place));
    if (found.length === 0) throw new RangeError(`"${place}" has no ${groups.join(" or ")} test`);
    return found;
  });
  const files = places.length > 0 || args.includes("--failed")
    ? [...new Set(named)]
    : inGroups.filter((file) => args.includes("--full") || !isFurther(file));
  if (part === undefined) return { files, flags };
  if (!Object.hasOwn(PARTS, part)) {
    throw new RangeError(`--part must be one of ${Object.keys(PARTS).join(", ")}, got "${part}"`);
  }
  return { files: files.filter((file) => partOf(file) === part), flags };
}

if (import.meta.main) {
  try {
    const { files, flags } = select(Deno.args);
    if (files.length === 0 && Deno.args.includes("--failed")) console.log("No file failed in the last run");
    else {
      const [isFull, savesCosts] = SWITCHES.map((name) => Deno.args.includes(name));
      if (savesCosts && (isFull || flags.length > 0)) {
        throw new RangeError("--save-costs needs a run as CI makes it, without --full or flags for deno test");
      }
      const results = await runFiles(files, { flags, isFull, savesCosts });
      // A filter may have left the failing test out.
      if (!flags.some((flag) => flag.startsWith("--filter"))) saveFailed(files, results);
      conclude(results);
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    conclude([{ name: error.message, outcome: "failed" }]);
  }
}
