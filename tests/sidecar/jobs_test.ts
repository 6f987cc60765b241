import { assert, assertEquals, assertGreater, assertMatch, assertRejects } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { jobStatusOf, sidecarJobOf } from "../../src/sidecar/jobs.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { QUICK } from "../../support/harness/members.ts";
import { withSidecar } from "./serving.ts";

const ISO = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/u;

Deno.test("/state lists the member's jobs with ISO 8601 times, and has no such field without them", async () => {
  // A failed run is repeated after two timeouts.
  await withSidecar({ member: QUICK }, async ({ democracy, get }) => {
    assert(!("jobs" in await (await get("/state")).json()));
    const store = memoryNetwork().witness();
    const yearly = schedule(democracy, "yearly", "0 0 1 1 *", () => {}, { store, timezone: "Asia/Tokyo" });
    await runOnce(democracy, "migrate", () => {}, { store });
    await assertRejects(() => runOnce(democracy, "seed", () => Promise.reject(new Error('<b>"no"')), { store }));
    const { jobs: [migrate, seed, scheduled] } = await (await get("/state")).json();
    assertEquals([migrate.name, migrate.next, migrate.last.runner, migrate.last.outcome, migrate.last.at], [
      ...["migrate", null, "m0", "succeeded", null],
    ]);
    assertMatch(migrate.last.startedAt, ISO);
    assertGreater(migrate.last.duration, -1);
    assertEquals([seed.failures, seed.last.outcome, seed.last.error], [3, "failed", '<b>"no"']);
    assertEquals([scheduled.pattern, scheduled.timezone, scheduled.next], [
      ...["0 0 1 1 *", "Asia/Tokyo", yearly.next()?.toISOString()],
    ]);
  });
});

Deno.test("firings that wait or were given up have ISO 8601 times too, which status reads back", () => {
  const job = { next: null, overdueSince: null, last: null, waiting: { at: 1, startedAt: 2 }, givenUp: [{ at: 3 }] };
  const sent = sidecarJobOf(job);
  for (const time of [sent.waiting.at, sent.waiting.startedAt, sent.givenUp[0].at]) assertMatch(time, ISO);
  assertEquals(jobStatusOf(sent), job);
});
