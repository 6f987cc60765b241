/** The abort that stops what a failed run has left running. */

import { assertEquals } from "@std/assert";
import { runOnce } from "../../src/jobs/mod.ts";
import { aborted } from "../protocol/promises/kinds.ts";
import { cluster, recordOf, refusal, SECOND, through, watched } from "./scene.ts";

/** Runs a job whose first attempt throws. The store refuses that outcome for `awayFor` ms. Returns the steps. */
function failOnce(scene, awayFor) {
  const steps = [];
  let failedAt;
  const store = through(scene, (call, [key, , next]) => {
    if (call !== "swap" || !key.endsWith("/jobs/x") || JSON.parse(next).last?.outcome !== "failed") return;
    const isAway = scene.network.now < failedAt + awayFor;
    steps.push(isAway ? "refused" : "stored");
    if (isAway) return refusal();
  });
  watched(runOnce(scene.leader(), "x", ({ signal, attempt }) => {
    steps.push(`attempt ${attempt}`);
    signal.addEventListener("abort", () => steps.push(`${signal.reason.name} ${attempt}`));
    failedAt ??= scene.network.now;
    if (attempt === 1) throw new Error("broken");
  }, { store, retries: 1, backoff: 1 }));
  return steps;
}

Deno.test("a failed run aborts between its outcome and its retry, and a successful one never does", async () => {
  await using scene = await cluster(1);
  const steps = failOnce(scene, 0);
  await scene.run(10 * SECOND);
  await scene.leader().close();
  assertEquals(steps, ["attempt 1", "stored", "AbortError 1", "attempt 2"]);
});

Deno.test("a failed run aborts although its store is down, and a close still waits to store the outcome", async () => {
  await using scene = await cluster(1);
  const steps = failOnce(scene, 5 * SECOND);
  await scene.until(() => steps.length >= 3);
  assertEquals(steps, ["attempt 1", "refused", "AbortError 1"]);
  await scene.leader().close();
  assertEquals((await recordOf(scene, "x")).last.outcome, "failed");
});

Deno.test("a run that fails in a partition aborts before its successor starts, although its store hangs", async () => {
  await using scene = await cluster(3);
  const steps = [];
  let cutOff;
  for (const member of scene.members()) {
    const store = through(scene, () => member === cutOff ? new Promise(() => {}) : undefined);
    watched(runOnce(member, "x", async ({ signal }) => {
      steps.push("start");
      if (cutOff !== undefined) return;
      void aborted(signal).then(() => steps.push("stop"));
      scene.network.partition([cutOff = member]);
      await scene.network.sleep(100);
      throw new Error("no route");
    }, { store }));
  }
  await scene.until(() => steps.length === 3);
  assertEquals(steps, ["start", "stop", "start"]);
});
