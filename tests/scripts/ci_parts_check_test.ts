/** Follows GitHub's slow jobs through `.ci/run` to the files that they select. */

import { assertEquals, assertThrows } from "@std/assert";
import { parse } from "yaml";
import { capture, ROOT } from "../../scripts/base/process.ts";
import { select } from "../../scripts/test.ts";
import { testFiles } from "../../scripts/test/groups.ts";
import { temporaryFolder } from "../repository_copy.ts";

const isSlow = (file) => file.endsWith("_slow_test.ts");

/** Runs `.ci/run` with a Deno and an installer that only print their arguments. */
async function slowFilesOf(jobs) {
  using folder = temporaryFolder();
  const { cwd } = folder;
  for (const name of [".ci", "scripts"]) Deno.mkdirSync(`${cwd}/${name}`);
  Deno.copyFileSync(`${ROOT}/.ci/run`, `${cwd}/.ci/run`);
  Deno.writeTextFileSync(`${cwd}/.ci/deno`, 'echo "$*"; echo "1 passed, 0 failed, 0 skipped"');
  Deno.writeTextFileSync(`${cwd}/scripts/ci_tools.sh`, 'echo "installs $*"');
  const { ok, stdout } = await capture("bash", [".ci/run", ...jobs], { cwd });
  assertEquals([ok, /^installs.* all$/mu.test(stdout)], [true, true], stdout);
  return stdout.match(/(?<=^task test ).*/gmu).flatMap((args) => select(args.split(" ")).files).sort();
}

for (const [workflow, name] of [["ci", "slow"], ["nightly", "newest"]]) {
  Deno.test(`the slow jobs of ${workflow}.yml together run every slow file exactly once`, async () => {
    const { jobs } = parse(Deno.readTextFileSync(`${ROOT}/.github/workflows/${workflow}.yml`));
    assertEquals(await slowFilesOf(jobs[name].strategy.matrix.job), testFiles().filter(isSlow));
  });
}

Deno.test(".ci/run without arguments runs every slow file", async () => {
  assertEquals(await slowFilesOf([]), testFiles().filter(isSlow));
});

Deno.test("an unknown part is refused, and does not pass as an empty run", () => {
  assertThrows(() => select(["--slow", "--part=system"]), RangeError, "package, systems, rest");
});
