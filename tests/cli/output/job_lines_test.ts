import { assertEquals } from "@std/assert";
import { jobLines } from "../../../src/cli/output/job_lines.ts";
import type { JobStatus } from "../../../src/jobs/status.ts";
import { listen } from "../../../src/sidecar/mod.ts";
import { sidecarJobOf } from "../../../src/sidecar/jobs.ts";
import { runCli } from "../../../support/harness/command.ts";

const AT = Date.parse("2020-01-01T03:00:00Z");
const NOW = AT + 90_000;
const FLAGS = { isPaused: false, isTriggered: false };
const ONCE = { ...FLAGS, pattern: null, timezone: null, next: null, overdueSince: null, failures: 0 };
const DAILY = { ...ONCE, pattern: "0 4 * * *", timezone: "Europe/Berlin", next: AT + 86_400_000 };
const RUN = { at: AT, startedAt: AT + 7, duration: 1500, runner: "m1", attempt: 1, token: 7, error: null };

const JOBS: JobStatus[] = [
  { ...DAILY, name: "report", last: { ...RUN, outcome: "succeeded" } },
  { ...DAILY, name: "late", overdueSince: AT, overdueReason: "unattended", last: null },
  { ...ONCE, name: "m\n42", failures: 3, last: { ...RUN, attempt: 3, outcome: "failed", error: "no\njobs: 0\x1b[2J" } },
  { ...ONCE, name: "seed", last: { ...RUN, at: null, duration: null, outcome: "running" } },
];

const LINES = [
  "jobs: 4, overdue: 1, failing: 1",
  "  report     succeeded on m1, started 2020-01-01T03:00:00Z, took 1.5 s; " +
  "next at 2020-01-02T03:00:00Z (0 4 * * *, Europe/Berlin)",
  "  late       OVERDUE by 1 min 30 s; has not run; next at 2020-01-02T03:00:00Z (0 4 * * *, Europe/Berlin)",
  "  m\\u000a42  failed on m1, started 2020-01-01T03:00:00Z, took 1.5 s, attempt 3; 3 failed attempts in a row; runs once",
  "             error: no\\u000ajobs: 0\\u001b[2J",
  "  seed       running on m1, started 2020-01-01T03:00:00Z, 1 min 29 s ago; runs once",
  'No member seems to declare late. If a job is gone from the code, run "democracy jobs remove NAME".',
];

Deno.test("each job has a line, its name and error stay text, and no jobs give no lines", () => {
  assertEquals(jobLines(JOBS, NOW), LINES);
  assertEquals(jobLines([], NOW), []);
});

Deno.test("a paused job says so, and promises no firing", () => {
  assertEquals(jobLines([{ ...DAILY, name: "report", last: null, isPaused: true }], NOW), [
    "jobs: 1, overdue: 0, failing: 0, paused: 1",
    "  report  PAUSED; has not run; no next firing (0 4 * * *, Europe/Berlin)",
  ]);
});

Deno.test("status lists a sidecar's jobs by the sidecar's clock", async () => {
  const state = {
    id: "m0",
    cluster: "shop",
    source: "127.0.0.1:1",
    leading: false,
    leader: null,
    members: [],
    quorum: { needed: 1, reachable: 1, voters: [], why: null },
    elections: [],
    jobs: JOBS.map(sidecarJobOf),
    at: new Date(NOW).toISOString(),
  };
  const { address, close } = await listen(() => Response.json(state), { host: "127.0.0.1", port: 0 });
  try {
    assertEquals((await runCli(["status", address])).stdout.trimEnd().split("\n").slice(3), LINES);
  } finally {
    await close();
  }
});

Deno.test("a trigger that waits is shown", () => {
  const [, line] = jobLines([{ ...DAILY, name: "report", last: null, isTriggered: true }], NOW);
  assertEquals(line.split("; ")[0], "  report  TRIGGERED");
});

Deno.test("a job is failing while its later attempt runs", () => {
  const last = { ...RUN, attempt: 2, duration: null, outcome: "running" } as const;
  assertEquals(jobLines([{ ...ONCE, name: "seed", failures: 1, last }], NOW), [
    "jobs: 1, overdue: 0, failing: 1",
    "  seed  FAILING; retrying, attempt 2 on m1, started 2020-01-01T03:00:00Z, 1 min 29 s ago; runs once",
  ]);
});

Deno.test("a job that catches up is not overdue, a hung one is, and neither gets advice", () => {
  const job = { ...DAILY, name: "report", last: null, overdueSince: AT, overdueReason: "catching-up" } as const;
  assertEquals(jobLines([job], NOW).map((line) => line.split("; ")[0]), [
    "jobs: 1, overdue: 0, failing: 0, catching up: 1",
    "  report  catching up, behind by 1 min 30 s",
  ]);
  assertEquals(jobLines([{ ...job, overdueReason: "hung" }], NOW).map((line) => line.split("; has")[0]), [
    "jobs: 1, overdue: 1, failing: 0",
    "  report  HUNG; OVERDUE by 1 min 30 s",
  ]);
});
