/** Tests the page's table of jobs. */

import { assertEquals } from "@std/assert";
import { runOnce } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { MemberPage } from "../../src/ui/member_page.ts";
import { type Change, type JobReport, readNews, readStory } from "../../src/ui/page/change.ts";
import { jobRowOf } from "../../src/ui/page/jobs.ts";
import { Trace } from "../../src/ui/page/trace.ts";

const RUN = { startedAt: 1000, duration: 1500, runner: "m1", attempt: 1, outcome: "succeeded", error: null };
const JOB: JobReport = {
  ...{ name: "report", pattern: "0 3 * * *", timezone: "UTC", next: 86_400_000, overdueSince: null, failures: 0 },
  last: RUN,
};

Deno.test("a job's row has its last run and next firing, and is marked if it is overdue or failing", () => {
  const [started, next] = [1000, 86_400_000].map((at) => new Date(at).toLocaleString(undefined, { hour12: false }));
  const rowOf = (job: Partial<JobReport>): unknown[] => {
    const { isBad, cells } = jobRowOf({ ...JOB, ...job }, 31_500);
    return [isBad, ...cells];
  };
  const daily = "0 3 * * * (UTC)";
  assertEquals(rowOf({}), [false, daily, started, "m1", "1.5 s", "succeeded", next]);
  assertEquals(rowOf({ last: null, overdueSince: 11_000 }), [true, daily, "never", "", "", "", "overdue by 20 s"]);
  assertEquals(rowOf({ last: { ...RUN, outcome: "running", duration: null } }).slice(4, 6), ["30 s", "running"]);
  const failed = { ...RUN, outcome: "failed", attempt: 3, error: "no" };
  assertEquals(rowOf({ pattern: null, next: null, failures: 3, last: failed }), [
    ...[true, "once", started, "m1", "1.5 s", "failed, attempt 3, 3 failures in a row: no", ""],
  ]);
});

Deno.test("the page skips a report with a damaged job", () => {
  const changes = [[JOB], [{ ...JOB, last: { ...RUN, runner: 7 } }], [null], "none"]
    .map((jobs) => ({ kind: "jobs", at: 0, id: "m1", jobs }));
  assertEquals<unknown>(readNews(JSON.stringify({ now: 0, changes }))?.changes, changes.slice(0, 1));
});

Deno.test("a member's page keeps only the newest report on its jobs, and has none without jobs", async () => {
  await using democracy = new FakeDemocracy();
  const page = new MemberPage({ democracy, cluster: "test", timeout: 300 });
  const reports = async (): Promise<Change[]> => {
    const reader = page.respond("changes", "10.0.0.7")!.body!.getReader();
    const { value } = await reader.read();
    await reader.cancel();
    const [, data = ""] = /^event: story\ndata: (.*)\n\n$/u.exec(new TextDecoder().decode(value)) ?? [];
    return readStory(data)!.changes.filter(({ kind }) => kind === "jobs");
  };
  try {
    assertEquals(await reports(), []);
    for (const name of ["one", "two"]) {
      await runOnce(democracy, name, () => {});
      assertEquals((await reports()).length, 1);
    }
    const trace = new Trace();
    for (const change of await reports()) trace.apply(change);
    assertEquals(trace.jobs.map(({ name, last }) => `${name} ${last?.outcome}`), ["one succeeded", "two succeeded"]);
  } finally {
    page.stop();
  }
});
