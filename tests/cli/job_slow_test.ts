/** `exec --job` among real processes. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { PermissionError } from "../../src/base/errors.ts";
import { isDenial } from "../../src/jobs/records/denial.ts";
import { jobKey } from "../../src/jobs/records/record.ts";
import { local } from "../../src/witness/local.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { Commands, pageOf } from "./commands.ts";
import { JobStage, UNTIL_ALLOWED } from "./job_stage.ts";

const UNIX = { ignore: Deno.build.os === "windows" };

Deno.test("a job runs once, every member exits with 0, also a later one, and status lists it", UNIX, async () => {
  await using stage = new JobStage();
  const script = 'echo "$DEMOCRACY_TOKEN $DEMOCRACY_ATTEMPT ${DEMOCRACY_DUE_AT-unset}"';
  assertEquals(await stage.codes(stage.job(script), stage.job(script), stage.job(script)), [0, 0, 0], stage.output);
  const verdicts = stage.output.match(/(has|already) succeeded/gu).sort();
  assertEquals(verdicts, ["already succeeded", "already succeeded", "has succeeded"], stage.output);
  const [later, text, json] = [
    stage.job(script, "--eligible", "false"),
    stage.start("status", "--witness"),
    stage.start("status", "--witness", "--json"),
  ];
  assertEquals(await stage.codes(later, text, json), [0, 0, 0], stage.output);
  assertMatch(stage.log.join(), /^\d+ 1 unset$/u);
  assertMatch(text.stdout, /work .*succeeded/u);
  const [{ name, last }] = JSON.parse(json.stdout).jobs;
  assertEquals([name, last.outcome, `${last.token} 1 unset`], ["work", "succeeded", stage.log[0]]);
  const endedAt = new Date(Date.parse(last.startedAt) + last.duration).toISOString().slice(0, 19);
  assertMatch(later.stderr, new RegExp(`"work" already succeeded at ${endedAt}Z on ${last.runner},`, "u"));
});

Deno.test("a schedule survives a failure, is served over HTTP, and finishes its run after SIGTERM", UNIX, async () => {
  await using stage = new JobStage({ DEMOCRACY_HTTP: "127.0.0.1:0" });
  const script = `echo "$DEMOCRACY_DUE_AT"; mkdir failed 2>&- && exit 7; ${UNTIL_ALLOWED}; echo finished`;
  const member = stage.job(script, "--schedule", "* * * * * *", "--catch-up", "all", "--patience", "10m");
  await stage.until("it fires twice", () => stage.log.length === 2);
  assertEquals(member.stderr.match(/exited with 7/gu)?.length, 1, member.stderr);
  assertEquals(member.stderr.match(/^ +at /gmu), null, member.stderr);
  const [first, second] = stage.log;
  assertMatch(first, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/u);
  assertEquals(Date.parse(second) - Date.parse(first), 1000);
  const [{ name, last }] = JSON.parse(await pageOf(member, "/state")).jobs;
  assertEquals([name, last.outcome, Date.parse(last.at)], ["work", "running", Date.parse(second)]);
  assertMatch(await pageOf(member, "/metrics"), /^democracy_job.*"work"/mu);

  const { stdout: status } = await stage.run("status", "--witness");
  assertMatch(status, new RegExp(`voter .* pid ${member.pid} on this host .*running on \\S+-${member.pid}-`, "su"));

  member.signal("SIGTERM");
  await stage.until("it waits", () => member.stderr.includes("Waiting up to"));
  stage.allow();
  assertEquals(await stage.codes(member), [143], stage.output);
  assertEquals(stage.log, [first, second, "finished"]);
  const { stdout } = await stage.run("status", "--witness", "--json");
  assertEquals(JSON.parse(stdout).jobs[0].last.outcome, "succeeded");
});

Deno.test("status --witness shows the voters even if the list of jobs is damaged", async () => {
  using folder = temporaryFolder();
  await using commands = new Commands({ DEMOCRACY_WITNESS_DIRECTORY: folder.cwd });
  const { witness } = local("billing", { directory: folder.cwd });
  await witness.swap(jobKey("billing"), undefined, "{", new AbortController().signal);
  const { code, stdout, stderr } = await commands.run("status", "--witness", "local:billing", "--json");
  const { voters, jobs } = JSON.parse(stdout);
  assertEquals([code, voters, jobs], [65, [], null], stderr);
});

Deno.test("without --job, exec serves HTTP too", UNIX, async () => {
  await using stage = new JobStage();
  const member = stage.start("exec", "--http", "127.0.0.1:0", "--", "sh", "-c", "echo on; exec sleep 600");
  await stage.until("it runs", () => member.stdout === "on\n");
  assert(JSON.parse(await pageOf(member, "/state")).leading);
});

Deno.test("a service gets the default election from a job's member in its cluster", UNIX, async () => {
  await using stage = new JobStage();
  await stage.runnerAmong([stage.job(`echo 1; ${UNTIL_ALLOWED}`)]);
  assertEquals(await stage.codes(stage.start("exec", "--", "true")), [0], stage.output);
});

Deno.test("a schedule whose name is recorded for a job that runs once exits with 70", UNIX, async () => {
  await using stage = new JobStage();
  assertEquals(await stage.codes(stage.job("true")), [0], stage.output);
  const member = stage.job("echo fired", "--schedule", "* * * * * *");
  assertEquals([await stage.codes(member), stage.log], [[70], []], stage.output);
  assertMatch(member.stderr, /Cannot schedule the job "work": runOnce has recorded that name/u);
});

Deno.test("a store's denial ends a schedule, and its absence does not", () => {
  const coded = (code) => new Error("the store fails", { cause: Object.assign(new Error("no"), { code }) });
  const denials = [coded("42501"), coded("28P01"), new PermissionError("forbidden"), new Error("NOPERM no keys")];
  const absences = [coded("ECONNREFUSED"), coded("57P03"), coded("25006"), new Error("LOADING"), undefined];
  assertEquals([denials.filter(isDenial), absences.filter(isDenial)], [denials, []]);
});
