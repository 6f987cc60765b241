/** Whatever happens to a job, the top line and the command agree with the alert `JobFailing`. */

import { assert, assertEquals } from "@std/assert";
import * as fc from "fast-check";
import { jobLines } from "../../src/cli/output/job_lines.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { PrometheusText } from "../../src/metrics/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { verdictOf } from "../../src/ui/page/verdict.ts";
import { quiet } from "../../support/harness/members.ts";
import { overviewFrom } from "./troubled_cluster.ts";

const RULES = Deno.readTextFileSync(new URL("../../scripts/operations/democracy.rules.yaml", import.meta.url));
const THRESHOLD = Number(RULES.match(/\(democracy_job_failures\) >= (\d+) unless democracy_job:paused/u)[1]);

/** What can happen next. A run lasts until a step ends it. */
const STEPS = {
  fail: ({ run }) => run?.reject(new Error("no")),
  succeed: ({ run }) => run?.resolve(),
  abort: ({ fake }) =>
    fake.lose({ election: "job:a", reason: "stalled" }).then(() => fake.elect({ election: "job:a" })),
  wait: ({ fake }) => fake.advance(30_000),
  call: ({ call }) => call(),
  retryOldest: async ({ admin }) => admin.retry("a", { at: (await admin.list())[0].givenUp?.at(-1).at }),
  ...Object.fromEntries(
    ["trigger", "pause", "resume", "cancel", "retry", "dismiss"].map((verb) => [verb, ({ admin }) => admin[verb]("a")]),
  ),
};

const histories = fc.record({
  catchUp: fc.constantFrom("once", "none", "last", "all"),
  retries: fc.constantFrom(0, 1, 5),
  steps: fc.array(fc.constantFrom(...Object.keys(STEPS), ...Array(6).fill("fail"), "wait", "wait", "resume"), {
    minLength: 25,
    maxLength: 40,
  }),
});

/** Plays a history, and adds each kind of moment at which the alert fires to `seen`. */
async function play({ catchUp, retries, steps }, seen) {
  const fake = new FakeDemocracy({ logger: quiet });
  const metrics = new PrometheusText(fake);
  const options = { retries, backoff: 1000, patience: 0 };
  const work = ({ signal }) => {
    const { promise, resolve } = scene.run = Promise.withResolvers();
    signal.addEventListener("abort", resolve);
    return promise;
  };
  const call = () => catchUp === "once" && void runOnce(fake, "a", work, options).catch(() => {});
  const scene = { fake, admin: jobAdmin(fake), call };
  if (catchUp === "once") call();
  else schedule(fake, "a", "*/30 * * * * *", work, { catchUp, ...options });
  try {
    for (const step of ["wait", ...steps]) {
      await Promise.try(STEPS[step], scene).catch((error) => assert(/JobError|RangeError/u.test(error.name), error));
      await fake.advance(2500);
      const value = (name) => Number(metrics.render().match(new RegExp(`^democracy_job_${name}\\S+ (.+)`, "mu"))?.[1]);
      const handler = page(fake);
      const [overview, jobs] = [await overviewFrom(handler), await scene.admin.list()];
      handler.close();
      const countsFailing = jobLines(jobs, overview.now)[0].includes("failing: 1");
      if (value("failures") === 0) assertEquals([countsFailing, overview.firstFailing], [false, undefined]);
      if (!(value("failures") >= THRESHOLD) || value("paused") === 1) continue;
      assertEquals([verdictOf({ overview, isLost: false }).tone, countsFailing], ["bad", true], step);
      const [{ last, isPaused }] = jobs;
      seen.add(
        isPaused ? "paused" : last.isCancelled ? "cancelled" : last.outcome + (last.attempt > 1 ? " again" : ""),
      );
    }
  } finally {
    metrics.stop();
    await Promise.all([fake.close(), fake.advance(60_000)]);
  }
}

Deno.test("the top line is never green while JobFailing would fire", async () => {
  const seen = new Set();
  const steps = "fail wait fail wait fail retryOldest succeed".split(" ");
  const options = { numRuns: 50, seed: 1, endOnFailure: true, examples: [[{ catchUp: "last", retries: 0, steps }]] };
  await fc.assert(fc.asyncProperty(histories, (history) => play(history, seen)), options);
  const kinds = ["failed", "running", "running again", "succeeded again", "cancelled", "paused"];
  assertEquals(kinds.filter((kind) => !seen.has(kind)), [], "the histories should reach these moments");
});
