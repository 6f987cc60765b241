/** The packed package reads each abbreviation of a time zone alike in Node, Deno and Bun, which know different ones. */

import { assertEquals, assertMatch } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { capture } from "../../../support/base/process.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { installByDeno } from "../../package/npm/project.ts";
import { temporaryFolder } from "../../repository_copy.ts";

const PROGRAM = `import { schedule } from "@polis/democracy/jobs";
  import { FakeDemocracy } from "@polis/democracy/testing";
  const member = new FakeDemocracy();
  const letters = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
  for (const timezone of letters.flatMap((first) => letters.map((second) => first + second + "T"))) {
    try {
      console.log(timezone, schedule(member, timezone, "0 9 1 7 *", () => {}, { timezone }).next().toISOString());
    } catch (error) {
      console.log(timezone, error.message);
    }
  }
  await member.close();`;

Deno.test("the runtimes agree on every name of three letters that ends in T", async () => {
  using project = temporaryFolder();
  await installByDeno(project.cwd);
  Deno.writeTextFileSync(`${project.cwd}/zones.mjs`, PROGRAM);
  const run = async (program, ...flags) => (await capture(program, [...flags, "zones.mjs"], project)).stdout;
  const inNode = await run("node");
  assertMatch(inNode, /^BST .*"Europe\/London".*^PST 2100-07-01T16:00/msu);
  assertEquals(await run(Deno.execPath(), "run", "--quiet", "-A"), inNode);
  assertEquals(await run((await fetchRuntime("Bun", "1", OUTPUT)).program), inNode);
});
