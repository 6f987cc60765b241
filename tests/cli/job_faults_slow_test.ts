/** `exec --job` among real processes that fail, are killed, or are asked to stop. */

import process from "node:process";
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { freeAddresses } from "../../support/harness/addresses.ts";
import type { Command } from "../../support/harness/command.ts";
import { commandsLike } from "../../support/harness/doc_pages.ts";
import { LACKS } from "../../support/harness/system.ts";
import { sleep } from "../../support/harness/waiting.ts";
import { skipIf } from "../tools.ts";
import { SHOWS_GUARD, sweep } from "./guard_family.ts";
import { JobStage, TIMEOUT, UNTIL_ALLOWED } from "./job_stage.ts";

const UNIX = { ignore: Deno.build.os === "windows" };
/** Logs its attempt, and claims success when it is told to stop. */
const OBEYS = `trap "echo TERM; exit 0" TERM; echo "$DEMOCRACY_ATTEMPT"; ${UNTIL_ALLOWED}`;

async function untilWaiting(stage: JobStage, members: readonly Command[]): Promise<void> {
  await stage.until("all have joined", () => members.every(({ stderr }) => stderr.includes("Waiting for the job")));
}

Deno.test("after three failed attempts every member exits with 70, and a later start tries again", UNIX, async () => {
  await using stage = new JobStage();
  const members = [1, 2, 3].map(() => stage.job(`echo "$DEMOCRACY_ATTEMPT"; ${UNTIL_ALLOWED}; exit 7`));
  await untilWaiting(stage, members);
  stage.allow();
  assertEquals(await stage.codes(...members), [70, 70, 70], stage.output);
  assertEquals(stage.log, ["1", "2", "3"]);
  for (const { stderr } of members) assertStringIncludes(stderr.trimEnd().split("\n").at(-1)!, "exited with 7");
  assertEquals(await stage.codes(stage.job("echo mended")), [0], stage.output);
  assertEquals(stage.log.at(-1), "mended");
});

Deno.test("a pause of the member costs an attempt, but not the last", UNIX, async () => {
  await using stage = new JobStage();
  const member = stage.job(`echo "$DEMOCRACY_ATTEMPT"; [ "$DEMOCRACY_ATTEMPT" != 1 ] || exit 7; ${UNTIL_ALLOWED}`);
  for (const attempt of ["2", "3"]) {
    await stage.until(`attempt ${attempt} runs`, () => stage.log.includes(attempt));
    member.signal("SIGSTOP");
    await sleep(TIMEOUT + 200);
    member.signal("SIGCONT");
  }
  stage.allow();
  assertEquals([await stage.codes(member), stage.log], [[0], ["1", "2", "3"]], stage.output);
  assertMatch(member.stderr, /paused, blocked or without CPU/u);
});

Deno.test("a command that cannot be started fails three attempts", UNIX, async () => {
  await using stage = new JobStage();
  const [documented] = await commandsLike(/^democracy exec --witness local:billing --job \S+ -- \.\/migrate\.sh$/u);
  const member = stage.start(...documented.split(" ").slice(1));
  assertEquals(await stage.codes(member), [70], stage.output);
  assertEquals(member.stderr.match(/(?<=Running attempt )\d/gu), ["1", "2", "3"]);
  assertMatch(member.stderr, /no such program[^\n]*\n$/u);
});

Deno.test("with fixed voters and --store, a killed runner's command ends before the next attempt", UNIX, async () => {
  const peers = await freeAddresses(3);
  await using stage = new JobStage({ DEMOCRACY_WITNESS: "", DEMOCRACY_STORE: "local:billing" });
  const script = 'trap "" TERM; while echo "$DEMOCRACY_ATTEMPT"; [ "$DEMOCRACY_ATTEMPT" = 1 ]; do sleep 0.02; done';
  const start = (source: string) => stage.job(script, "--source", source, "--peers", peers.join());
  const members = peers.map(start);
  await untilWaiting(stage, members);
  const runner = await stage.runnerAmong(members);
  await runner.kill();
  assertEquals(await stage.codes(...members.filter((each) => each !== runner)), [0, 0], stage.output);
  await runner.ended;
  // Alone it has no quorum, and needs none.
  assertEquals(await stage.codes(start(peers[0])), [0], stage.output);
  assertEquals(stage.log.slice(stage.log.indexOf("2")), ["2"]);
  const { code, stdout } = await stage.run("status", "--witness", "local:billing", "--json");
  assertEquals([code, JSON.parse(stdout).jobs[0].last.attempt], [0, 2]);
});

Deno.test("a job that finishes after SIGTERM exits with 0, and gets other signals meanwhile", UNIX, async () => {
  await using stage = new JobStage();
  const member = await stage.runnerAmong([stage.job(`trap "echo HUP" HUP; ${OBEYS}`, "--patience", "10m")]);
  member.signal("SIGTERM");
  await stage.until("it waits", () => member.stderr.includes("Waiting up to"));
  member.signal("SIGHUP");
  await stage.until("the command hears", () => stage.log.includes("HUP"));
  stage.allow();
  assertEquals([await stage.codes(member), stage.log], [[0], ["1", "HUP"]], stage.output);
});

Deno.test("a command that outlasts --patience is stopped, and has not succeeded", UNIX, async () => {
  await using stage = new JobStage();
  const member = await stage.runnerAmong([stage.job(OBEYS, "--patience", "100ms")]);
  member.signal("SIGTERM");
  assertEquals([await stage.codes(member), stage.log], [[143], ["1", "TERM"]], stage.output);
  stage.allow();
  assertEquals([await stage.codes(stage.job(OBEYS)), stage.log], [[0], ["1", "TERM", "2"]], stage.output);
});

Deno.test("a second Ctrl-C stops the command", UNIX, async () => {
  await using stage = new JobStage();
  const member = await stage.runnerAmong([stage.job(OBEYS, "--schedule", "* * * * * *", "--patience", "10m")]);
  await stage.until("it stops the command", () => member.stderr.includes("Stopping") || void member.signal("SIGINT"));
  assertEquals([await stage.codes(member), stage.log], [[130], ["1", "TERM"]], stage.output);
});

for (const rerun of [true, false]) {
  Deno.test(`a firing that outlasts --patience, with --rerun ${rerun}`, UNIX, async () => {
    await using stage = new JobStage({ DEMOCRACY_SCHEDULE: "* * * * * *", DEMOCRACY_CATCH_UP: "all" });
    const script = `echo "$DEMOCRACY_DUE_AT $DEMOCRACY_ATTEMPT"; ${UNTIL_ALLOWED}`;
    const start = () => stage.job(script, "--patience", "100ms", "--rerun", String(rerun));
    const member = await stage.runnerAmong([start()]);
    member.signal("SIGTERM");
    assertEquals(await stage.codes(member), [143], stage.output);
    start();
    await stage.until("another member fires", () => stage.log.length === 2);
    const [[due], [next, attempt]] = stage.log.map((line) => line.split(" "));
    assertEquals([Date.parse(next) - Date.parse(due), attempt], rerun ? [0, "2"] : [1000, "1"]);
  });
}

Deno.test(skipIf(LACKS.linux, "a firing that SIGTERM to every process cuts off runs again"), async () => {
  await using stage = new JobStage({ DEMOCRACY_SCHEDULE: "* * * * * *", DEMOCRACY_CATCH_UP: "all" });
  const script = `echo "$DEMOCRACY_DUE_AT $DEMOCRACY_ATTEMPT"; ${SHOWS_GUARD}; ${UNTIL_ALLOWED}`;
  const member = await stage.runnerAmong([stage.job(script)]);
  const family = await stage.family();
  member.signal("SIGTERM");
  sweep(family, "SIGTERM");
  assertEquals(await stage.codes(member), [143], stage.output);
  assertStringIncludes(member.stderr, "KillMode=mixed");
  stage.job(script);
  await stage.until("another member fires", () => stage.log.length === 2);
  assertEquals(stage.log[1], stage.log[0].replace(/1$/u, "2"));
});

Deno.test(skipIf(LACKS.linux, "a command ends even if the member and its guard are killed together"), async () => {
  await using stage = new JobStage();
  const member = await stage.runnerAmong([stage.job(`echo on; ${SHOWS_GUARD}; ${UNTIL_ALLOWED}`)]);
  const { guard } = await stage.family();
  // Stopped first, the member cannot act on the guard's death.
  member.signal("SIGSTOP");
  process.kill(guard, "SIGKILL");
  member.signal("SIGKILL");
  // The command shares the member's standard error, which `codes` waits for.
  assertEquals(await stage.codes(member).finally(() => stage.allow()), [null]);
});

Deno.test("three members run each firing once, and an idle one ends at SIGTERM", UNIX, async () => {
  await using stage = new JobStage({ DEMOCRACY_SCHEDULE: "* * * * * *", DEMOCRACY_CATCH_UP: "all" });
  const members = [1, 2, 3].map(() => stage.job('echo "$DEMOCRACY_DUE_AT"'));
  const runner = await stage.runnerAmong(members);
  runner.signal("SIGTERM");
  assertEquals(await stage.codes(runner), [143], stage.output);
  const before = stage.log.length;
  await stage.until("the others go on", () => stage.log.length >= before + 3);
  const times = stage.log.map(Date.parse);
  assert(times.every((time, index) => time === times[0] + 1000 * index), stage.log.join());
});

Deno.test("the documented schedule names its next firing", UNIX, async () => {
  await using stage = new JobStage();
  const [documented] = await commandsLike(/^democracy exec --witness local:billing --job report --schedule /u);
  const member = stage.start(...documented.match(/"[^"]*"|\S+/gu)!.slice(1).map((word) => word.replaceAll('"', "")));
  await stage.until("it names 03:00 in Rome", () => /next firing is at \S+T0[12]:00:00Z/u.test(member.stderr));
});
