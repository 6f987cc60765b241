/** Follows GitHub's jobs through `.ci/run` to the files that they select, and to the caches that they use. */

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { parse } from "yaml";
import { capture, ROOT } from "../../support/base/process.ts";
import { select } from "../../scripts/test.ts";
import { isFurther } from "../../scripts/test/further.ts";
import { testFiles } from "../../scripts/test/groups.ts";
import { temporaryFolder } from "../repository_copy.ts";

const SLOW = testFiles().filter((file) => file.endsWith("_slow_test.ts"));
const ON_EVERY_CHANGE = SLOW.filter((file) => !isFurther(file));

/** Runs `.ci/run` with a Deno that is the script `deno`, and an installer that only prints its arguments. */
async function outputOf(jobs, deno, env) {
  using folder = temporaryFolder();
  const { cwd } = folder;
  for (const name of [".ci", "scripts"]) Deno.mkdirSync(`${cwd}/${name}`);
  Deno.copyFileSync(`${ROOT}/.ci/run`, `${cwd}/.ci/run`);
  Deno.writeTextFileSync(`${cwd}/.ci/deno`, `${deno}; echo "1 passed, 0 failed, 0 skipped"`);
  Deno.writeTextFileSync(`${cwd}/scripts/ci_tools.sh`, 'echo "installs $*"');
  const { ok, stdout } = await capture("bash", [".ci/run", ...jobs], { cwd, env });
  assert(ok, stdout);
  return stdout;
}

async function slowFilesOf(jobs) {
  const stdout = await outputOf(jobs, 'echo "$*"');
  assertMatch(stdout, /^installs.* all$/mu);
  return stdout.match(/(?<=^task test ).*/gmu).flatMap((args) => select(args.split(" ")).files).sort();
}

for (const [workflow, name] of [["ci", "slow"], ["nightly", "full"], ["nightly", "newest"], ["release", "full"]]) {
  Deno.test(`the jobs "${name}" of ${workflow}.yml together run each of their slow files once`, async () => {
    const { jobs } = parse(Deno.readTextFileSync(`${ROOT}/.github/workflows/${workflow}.yml`));
    assertEquals(await slowFilesOf(jobs[name].strategy.matrix.job), name === "full" ? SLOW : ON_EVERY_CHANGE);
  });
}

Deno.test(".ci/run without arguments runs the slow files of every change", async () => {
  assertEquals(await slowFilesOf([]), ON_EVERY_CHANGE);
});

Deno.test("only the quick tests of .ci/run begin with empty caches", async () => {
  using caches = temporaryFolder();
  Deno.writeTextFileSync(`${caches.cwd}/package`, "");
  const deno = 'echo "$*:" $(ls "$DENO_DIR" 2>/dev/null) $(ls "$npm_config_cache" 2>/dev/null)';
  const stdout = await outputOf([], deno, { DENO_DIR: caches.cwd, npm_config_cache: caches.cwd });
  assertEquals(stdout.match(/(?<=^task ).*/gmu), ["checks: package package", "test:", "test --slow: package package"]);
});

Deno.test("an unknown part is refused, and does not pass as an empty run", () => {
  assertThrows(() => select(["--slow", "--part=system"]), RangeError, "package, systems, rest");
});
