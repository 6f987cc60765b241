/**
 * The job of docs/guides/recipes.md that also runs at each deploy, in virtual time. A trigger runs even while the job
 * is paused, so a migration from another scheduler must be finished before the recipe is added.
 */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { ClosedError } from "../../../../mod.ts";
import * as jobs from "../../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../../src/testing/mod.ts";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { env, oncePerRelease } from "../once_per_release.ts";
import { withPattern } from "../project.ts";
import { collecting } from "../../../../support/harness/logged.ts";

const RECIPE = withPattern(await docBlock("js", "// RELEASE must be new"), "1 0 * * *");
const AsyncFunction = (async () => {}).constructor;

function mainOf(recipe) {
  const body = recipe.replaceAll(/import (.*) from .*/gu, "const $1 = imported;");
  return new AsyncFunction("imported", "democracy", "sync", body).bind(null, { ...jobs, ClosedError, oncePerRelease });
}

/** Deploys to an empty store, again during the only firing, and then restarts the replicas. */
async function deploy(recipe, failingRun?) {
  const main = mainOf(recipe);
  await using network = memoryNetwork();
  const [witness, members, runs, warnings] = [network.witness(), [], [], []];
  const logger = collecting(warnings);
  let [begun, working, mostAtOnce] = [0, 0, 0];
  const sync = async () => {
    begun++;
    mostAtOnce = Math.max(mostAtOnce, ++working);
    await network.sleep(15_000);
    working--;
    if (begun === failingRun) throw new Error("bad row");
  };
  for (const [index, RELEASE] of ["1", "2", "2"].entries()) {
    env.RELEASE = RELEASE;
    if (index === 1) await network.until(() => working === 1);
    for (const replica of [1, 2]) {
      const member = network.join({ cluster: "billing", source: `10.0.${index}.${replica}:7000`, witness, logger });
      let isUp = false;
      main(member, sync).then(() => isUp = true);
      await network.until(() => isUp);
      if (members.push(member) > 2) await members.shift().close();
    }
    await network.advance(30_000);
    runs.push(begun);
  }
  return { runs, mostAtOnce, warnings };
}

Deno.test("each deploy adds one run, which waits for a firing in progress, and a restart adds none", async () => {
  assertEquals(await deploy(RECIPE), { runs: [1, 3, 3], mostAtOnce: 1, warnings: [] });
});

Deno.test("a deploy's run that fails is logged, and stops neither a replica nor a later run", async () => {
  const { runs, warnings } = await deploy(RECIPE, 1);
  assertEquals(runs, [1, 3, 3]);
  assertStringIncludes(warnings.join(), "bad row");
});

Deno.test("without the trigger, a deploy's run overlaps with the firing", async () => {
  assertEquals((await deploy(RECIPE.replace('jobAdmin(democracy).trigger("sync")', "sync()"))).mostAtOnce, 2);
});

Deno.test("a close during the wait is no error", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1, { witness: network.witness() });
  env.RELEASE = "1";
  assertEquals(await Promise.all([mainOf(RECIPE)(member, () => {}), member.close()]), [undefined, undefined]);
});
