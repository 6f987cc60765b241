// What every recipe of docs/recipes.md promises.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { FakeDemocracy } from "@polis/democracy/testing";
import { until } from "./support.mjs";

/** Closes a leader in the middle of a job, as `signals` does. `start` runs the recipe, and causes one job. */
export async function assertFinishesJob(start) {
  const fake = new FakeDemocracy({ patience: 300_000 });
  const steps = [];
  fake.on("resigned", () => steps.push("resigned"));
  await fake.elect();
  let closed;
  const running = start(fake, async () => {
    steps.push("began");
    await until(() => closed !== undefined, "the member to begin to close");
    await sleep(50);
    steps.push("ended");
  });
  await until(() => steps.length > 0, "a job");
  await (closed = fake.close());
  await running;
  assert.deepEqual(steps, ["began", "ended", "resigned"]);
}
