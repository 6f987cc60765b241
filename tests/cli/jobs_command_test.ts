// deno-lint-ignore-file no-import-prefix
/** `democracy jobs`, in this process, on records in a folder. */

import "npm:ioredis@6"; // The command loads it by a computed name, which the fetch cannot see.
import { existsSync } from "node:fs";
import process from "node:process";
import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { firingMeantBy } from "../../src/cli/jobs/firing_time.ts";
import { run } from "../../src/cli/program.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { formatNames } from "../../src/jobs/records/names.ts";
import { formatJob, jobKey, type RunInfo } from "../../src/jobs/records/record.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { local } from "../../src/witness/local.ts";
import { commandsLike } from "../../support/harness/doc_pages.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import { quiet } from "../../support/harness/members.ts";

const AT = Date.parse("2020-01-01T03:00:00Z");
const FAILED: RunInfo = {
  at: AT,
  startedAt: AT + 7,
  duration: 1500,
  runner: "web-1-7-9f3c01ab",
  attempt: 2,
  token: 7,
  outcome: "failed",
  error: "no\u202e disk",
};

/** Returns the exit code and the output of one call. */
async function call(
  args: string[],
  environment = {},
  command = "jobs",
): Promise<{ code: number; stdout: string; stderr: string }> {
  const output = { stdout: "", stderr: "" };
  const writes = [process.stdout.write, process.stderr.write];
  process.stdout.write = (text) => Boolean(output.stdout += text);
  process.stderr.write = (text) => Boolean(output.stderr += text);
  try {
    return { code: await run([command, ...args], environment), ...output };
  } finally {
    [process.stdout.write, process.stderr.write] = writes;
  }
}

/** Records the schedule "report", whose last run has failed, and the running job "seed". */
async function recorded(directory: string, more: Record<string, string> = {}) {
  const plan = { pattern: "0 3 1 1 *", timezone: "UTC", since: AT };
  const running: RunInfo = { ...FAILED, at: null, duration: null, outcome: "running", error: null };
  const texts = {
    [jobKey("billing")]: formatNames(["report", "seed"]),
    [jobKey("billing", "report")]: formatJob({ plan, last: FAILED, failures: 2 }),
    [jobKey("billing", "seed")]: formatJob({ plan: null, last: running, failures: 0 }),
    ...more,
  };
  const { witness } = local("billing", { directory });
  for (const [key, text] of Object.entries(texts)) {
    await witness.swap(key, undefined, text, new AbortController().signal);
  }
  return (...args: string[]) =>
    call(args, { DEMOCRACY_WITNESS: "local:billing", DEMOCRACY_WITNESS_DIRECTORY: directory });
}

Deno.test("status takes the witness from the variable, and a silent member still gives 69", async () => {
  using folder = temporaryFolder();
  await recorded(folder.cwd);
  await using other = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => Response.json({}));
  const address = `127.0.0.1:${other.addr.port}`;
  const cases = [
    [["--witness-directory", folder.cwd], "local:billing", 0, true],
    [["--cluster", "billing"], "local:billing", 0, true],
    [["--cluster", "billing"], "", 2, false],
    [["--cluster", "billing", address], "local:billing", 2, false],
    [[], "local:billing", 69, true],
    [[], "nonsense", 69, false],
    [["--json"], "local:billing", 69, false],
    [[address], "local:billing", 69, false],
  ] as const;
  for (const [args, DEMOCRACY_WITNESS, ...expected] of cases) {
    const variables = { DEMOCRACY_WITNESS, DEMOCRACY_WITNESS_DIRECTORY: folder.cwd, DEMOCRACY_HTTP: address };
    const { code, stdout, stderr } = await call([...args], variables, "status");
    assertEquals([code, stdout.includes("report")], expected, `${args}: ${stderr}`);
  }
});

Deno.test("jobs lists, pauses and resumes, and escapes what it prints", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd);
  assertMatch(
    (await jobs()).stdout,
    /^report +OVERDUE by .*, failed, 2 failed attempts in a row .* \d{4}-01-01T03:00:00Z +2020/mu,
  );
  assertEquals(JSON.parse((await jobs("pause", "report", "--json")).stdout), {
    cluster: "billing",
    name: "report",
    action: "pause",
  });
  const { code, stdout } = await jobs("list");
  const [head, report, seed, ...rest] = stdout.split("\n");
  assertEquals(report.split(/ {2,}/u), [
    "report",
    "PAUSED, failed, 2 failed attempts in a row",
    "0 3 1 1 * (UTC)",
    "-",
    "2020-01-01T03:00:00Z",
    "1.5 s",
    FAILED.runner,
  ]);
  assertMatch(seed, /^seed +retrying, attempt 2 +once .* so far /u);
  assertEquals([report, seed].map((row) => row.indexOf(FAILED.runner)), Array(2).fill(head.indexOf("RUNNER")));
  assertEquals([code, rest], [0, ["", "report: no\\u202e disk", ""]]);
  await jobs("resume", "report");
  const [{ isPaused, last }] = JSON.parse((await jobs("--json")).stdout);
  assertEquals([isPaused, last.at, last.error], [false, "2020-01-01T03:00:00.000Z", FAILED.error]);
});

Deno.test("jobs history prints the runs, the newest first", async () => {
  using folder = temporaryFolder();
  const earlier = { ...FAILED, startedAt: AT - 5000, token: 6, attempt: 1, outcome: "succeeded", error: null };
  const history = JSON.stringify({ "democracy-history": 1, runs: [earlier] });
  const jobs = await recorded(folder.cwd, { "billing/jobs-history/report": history });
  assertEquals((await jobs("history", "report")).stdout.split("\n"), [
    "STARTED               OUTCOME    TOOK   ATTEMPT  DUE                   RUNNER            ERROR",
    "2020-01-01T03:00:00Z  failed     1.5 s  2        2020-01-01T03:00:00Z  web-1-7-9f3c01ab  no\\u202e disk",
    "2020-01-01T02:59:55Z  succeeded  1.5 s  1        2020-01-01T03:00:00Z  web-1-7-9f3c01ab",
    "",
  ]);
  const runs = JSON.parse((await jobs("history", "report", "--json")).stdout);
  assertEquals(runs.map(({ startedAt }) => startedAt), ["2020-01-01T03:00:00.007Z", "2020-01-01T02:59:55.000Z"]);
});

Deno.test("the exit code of jobs tells its failures apart", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd, { "billing/jobs-history/report": "{" });
  const cases: [string[], number, string][] = [
    [["trigger", "reprot"], 3, 'Did you mean "report"?'],
    [["trigger", "report", "--witness", "local:other"], 3, "has no jobs"],
    [["trigger", "seed"], 1, "it has no schedule"],
    [["retry", "seed"], 1, "Cannot retry"],
    [["rerun", "report"], 2, "jobs retry NAME"],
    [["cancel", "report", "--at", String(AT)], 2, '--at needs "retry"'],
    [["remove", "seed"], 1, "with --force"],
    [["history", "report"], 65, "billing/jobs-history/report"],
    [["--witness-directory", import.meta.filename!], 69, "not a directory"],
    [["report"], 2, "jobs history NAME"],
    ["run report".split(" "), 2, "jobs trigger NAME"],
    [["pause"], 2, "needs the name"],
    [["list", "report"], 2, "takes no name"],
    [["report"], 2, "Allowed choices are list,"],
    [["pause", "report", "--force"], 2, '--force needs "remove"'],
    [["--witness", "false"], 2, "Cannot find the jobs"],
    [["--store", "redis://127.0.0.1:1", "--witness", "false"], 2, "without a name for the cluster"],
  ];
  for (const [args, expected, message] of cases) {
    const { code, stdout, stderr } = await jobs(...args);
    assertStringIncludes(stderr, message);
    assertEquals([code, stdout], [expected, ""], stderr);
  }
  assertEquals((await jobs("remove", "seed", "--force")).code, 0);
  assertEquals(JSON.parse((await jobs("--json")).stdout).map(({ name }) => name), ["report"]);
});

Deno.test("a store overrides a witness unless only that is a flag, and listing creates nothing", async () => {
  using folder = temporaryFolder();
  const directory = `${folder.cwd}/witness`;
  const variables = { DEMOCRACY_WITNESS_DIRECTORY: directory, DEMOCRACY_STORE: "local:billing" };
  const empty = await call(["--json"], variables);
  assertEquals([empty.code, empty.stdout, existsSync(directory)], [3, "[]\n", false]);
  await recorded(directory);
  assertEquals((await call([], { ...variables, DEMOCRACY_WITNESS: "kubernetes" })).code, 0);
  assertStringIncludes((await call(["--witness", "local:other"], variables)).stdout, 'no jobs in the cluster "other"');
});

Deno.test("the documented jobs commands with local: succeed", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd);
  for (const command of await commandsLike(/^democracy jobs .*local:billing/u)) {
    const { code, stderr } = await jobs(...command.split(" ").slice(2));
    assertEquals(code, 0, stderr);
  }
});

Deno.test("a bare flag may stand before the action or the name, and a wrong action is escaped", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd);
  for (const line of ["--json pause report", "pause --json report", "--json true --witness pause report"]) {
    assertEquals(JSON.parse((await jobs(...line.split(" "))).stdout).action, "pause", line);
  }
  assertMatch((await jobs("--json", "false", "list")).stdout, /^NAME/u);
  assertStringIncludes((await jobs("a\x1b[2J")).stderr, "a\\u001b[2J");
});

Deno.test("a trigger that waits is listed", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd);
  await jobs("trigger", "report");
  assertMatch((await jobs()).stdout, /^report +TRIGGERED, /mu);
  assertEquals(JSON.parse((await jobs("--json")).stdout).map(({ isTriggered }) => isTriggered), [true, false]);
});

Deno.test("an overdue job has a hint, and each receipt says what follows", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd);
  const cases = [
    ["list", "No member seems to declare report."],
    ["trigger report", "member that declares the job begins it"],
    ["trigger report", "no further run is added"],
    ["resume report", "is not paused"],
    ["pause report", "a triggered run waits, and still begins"],
    ["resume report", "is resumed"],
    ["pause seed", "is paused"],
    ["cancel seed", "runs it again, unless it is paused"],
    ["list", "PAUSED, CANCELLING"],
    ["resume seed", "is resumed"],
    ["remove seed --force", "so it will run again at its next call"],
    ["remove report", "a member that declares it records it again\n"],
  ];
  for (const [line, text] of cases) assertStringIncludes((await jobs(...line.split(" "))).stdout, text);
});

Deno.test("jobs cancel names its run, and with --started refuses any other", async () => {
  using folder = temporaryFolder();
  const jobs = await recorded(folder.cwd);
  const codes = { "03:00:00Z": 0, "03:00:00.007Z": 0, "03:00:00.000Z": 1, "02:59:59Z": 1, "03:00": 2, "99:00:00Z": 2 };
  for (const [time, code] of Object.entries(codes)) {
    assertEquals((await jobs("cancel", "seed", "--started", `2020-01-01T${time}`)).code, code, time);
  }
  assertStringIncludes((await jobs("cancel", "seed")).stdout, "that began at 2020-01-01T03:00:00Z is cancelled");
  assertEquals(JSON.parse((await jobs("cancel", "seed", "--json")).stdout).startedAt, "2020-01-01T03:00:00.007Z");
  assertStringIncludes((await jobs("cancel", "report")).stderr, "it is not running");
  assertEquals((await jobs("pause", "report", "--started", "2020-01-01T03:00:00Z")).code, 2);
});

/** Records a "report" that fails at each minute up to the fourth, and when it is triggered 250 ms after the first. */
async function failing(directory: string, options = {}) {
  const store = mapStore();
  await using network = memoryNetwork();
  const member = network.join({ cluster: "billing", source: "127.0.0.1:7000", peers: [], logger: quiet });
  const job = schedule(member, "report", "* * * * *", () => Promise.reject(new Error("no")), { store, ...options });
  const hour = job.next().toISOString().slice(0, 13);
  await network.advance(60_250);
  await jobAdmin(member).trigger("report");
  await network.advance(181_000);
  return { hour, jobs: await recorded(directory, Object.fromEntries(store.texts)) };
}

Deno.test("jobs retry says which firing it takes, and refuses a time that could be misread", async () => {
  using folder = temporaryFolder();
  const { jobs, hour } = await failing(folder.cwd);
  assertStringIncludes(
    (await jobs()).stdout,
    `can be retried: ${hour}:04:00Z, ${hour}:03:00Z, ${hour}:02:00Z and 2 more`,
  );
  assertMatch((await jobs("retry", "report")).stdout, /^the scheduled firing .*:04:00Z will run again; a running/u);
  await jobs("pause", "report");
  const unclear = ["", "1893456000", "20300131", "2030-01-31", "2030-01-31T02:00:00", "2030-02-30T02:00:00Z"];
  const cases = [
    [`${hour}:02:00Z`, 0, ':02:00Z will run again; the job is paused, so it waits for "resume"'],
    [`${hour}:01:00.250Z`, 0, "the triggered firing"],
    [`${hour}:01:00Z`, 2, `give ${hour}:01:00.250Z or ${hour}:01:00.000Z`],
    [`${hour}:09:00Z`, 1, "Cannot retry"],
    ...unclear.map((time) => [time, 2, "--at needs a time in UTC"]),
  ];
  for (const [time, expected, text] of cases) {
    const { code, stdout, stderr } = await jobs("retry", "report", "--at", time);
    assertStringIncludes(stdout + stderr, text);
    assertEquals(code, expected, time);
  }
  const firing = { at: `${hour}:04:00.000Z`, isTriggered: false };
  const { stdout } = await jobs("retry", "report", "--json", "--at", String(Date.parse(firing.at)));
  assertEquals(JSON.parse(stdout), { cluster: "billing", name: "report", action: "retry", ...firing });
  assertEquals(JSON.parse((await jobs("--json")).stdout)[0].givenUp[0], { isRetried: true, ...firing });
  assertMatch((await jobs()).stdout, /retry pending: \S+:04:00Z, \S+:02:00Z, \S+:01:00Z \(triggered\)\n/u);
});

Deno.test("jobs dismiss prints its receipt, and the firings can still be retried", async () => {
  using folder = temporaryFolder();
  const { jobs } = await failing(folder.cwd);
  assertMatch((await jobs("dismiss", "report")).stdout, /^the job "report" no longer counts its given-up firings/u);
  assertEquals((await jobs("retry", "report")).code, 0);
  assertEquals(JSON.parse((await jobs("dismiss", "report", "--json")).stdout).action, "dismiss");
});

Deno.test("jobs cancels a firing between attempts, keeps its failure, and withdraws a trigger", async () => {
  using folder = temporaryFolder();
  const { jobs, hour } = await failing(folder.cwd, { retries: 1, backoff: 10_000 });
  assertStringIncludes((await jobs()).stdout, `report: the firing for ${hour}:04:00Z waits for attempt 2`);
  const [{ waiting }] = JSON.parse((await jobs("--json")).stdout);
  await jobs("trigger", "report");
  const { stdout } = await jobs("cancel", "report", "--started", waiting.startedAt);
  assertStringIncludes(stdout, `for ${hour}:04:00Z is cancelled after attempt 1; the trigger that was waiting is with`);
  assertMatch((await jobs()).stdout, /^report .* cancelled/mu);
  assertMatch((await jobs("history", "report")).stdout, /ERROR\n\S+ +failed, then cancelled/u);
  const status = await call(["--witness", "local:billing", "--witness-directory", folder.cwd], {}, "status");
  assertMatch(status.stdout, /failing: 1[^]*failed, then cancelled on[^]*can be retried/u);
  const [{ outcome, isCancelled }] = JSON.parse((await jobs("history", "report", "--json")).stdout);
  assertEquals([outcome, isCancelled], ["failed", true]);
});

Deno.test("a whole second names the triggered firing within it", () => {
  assertEquals(firingMeantBy("2020-01-01T03:00:00Z", [{ at: AT + 1000 }, { at: AT + 999 }]), AT + 999);
});
