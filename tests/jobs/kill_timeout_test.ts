import { assertEquals, assertMatch } from "@std/assert";
import { capture } from "../../support/base/process.ts";

/** Returns the warnings of each member of `under_pm2.ts`. */
async function warningsWith(env: Record<string, string>): Promise<Record<string, string[]>> {
  const args = ["run", "--quiet", "-A", "tests/jobs/under_pm2.ts"];
  const { stdout, stderr } = await capture(Deno.execPath(), args, { env: { pm_id: "0", ...env }, timeout: 60_000 });
  assertMatch(stdout, /^\{/u, stderr);
  return JSON.parse(stdout);
}

const needed = (warnings: string[]): number[] => warnings.map((text) => Number(/at least (\d+)/u.exec(text)![1]));

Deno.test("under PM2, each member warns once, and names a kill_timeout that suffices for its jobs", async () => {
  const { fixed, witness, brief } = await warningsWith({});
  assertEquals([fixed, witness, brief].map(needed), [[28_000], [10_000], [3100]]);
  assertMatch(witness[0], /31000 if this member runs jobs/u);
});

Deno.test("a kill_timeout that suffices for the witness is too short for a job, but not for a brief one", async () => {
  const { fixed, witness, brief } = await warningsWith({ kill_timeout: "28000" });
  assertEquals([fixed, witness, brief].map(needed), [[], [31_000], []]);
});
