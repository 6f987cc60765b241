import { setTimeout as sleep } from "node:timers/promises";
import { assertEquals, assertRejects } from "@std/assert";
import { schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

Deno.test("with awaitJobs, real I/O takes no virtual time, also in work that fails", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  await using network = memoryNetwork();
  const real = network.join({ cluster: "shop", source: "10.0.0.1:7000", witness: network.witness() });
  for (const [member, time] of [[fake, fake], [real, network]] as const) {
    const runs = [];
    schedule(member, "report", "30 * * * * *", async ({ at, attempt, signal }) => {
      await sleep(20, undefined, { signal });
      runs.push(`${at.getUTCMinutes()}.${attempt}`);
      if (attempt === 1) throw new Error("no disk");
    }, { retries: 1, timeLimit: 1000 });
    await time.advance(120_000, { awaitJobs: true });
    assertEquals(runs, ["0.1", "0.2", "1.1", "1.2"]);
    for (const options of [true, null, { awaitJob: true }, { awaitJobs: "yes" }]) {
      await assertRejects(() => time.advance(1, options), TypeError);
    }
  }
});

Deno.test("awaitJobs does not wait for work whose signal has aborted", async () => {
  const fake = new FakeDemocracy({ logger: quiet, patience: 0 });
  const begun = Promise.withResolvers<void>();
  schedule(fake, "stuck", "* * * * *", () => new Promise(() => begun.resolve()));
  await Promise.all([fake.advance(120_000, { awaitJobs: true }), begun.promise.then(() => fake.close())]);
});
