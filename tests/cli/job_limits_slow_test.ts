/** The time limit and the retries of `exec --job`, among real processes. */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { timeOf } from "../../src/cli/exec/member/job_command.ts";
import { JobStage } from "./job_stage.ts";

const UNIX = { ignore: Deno.build.os === "windows" };

Deno.test("at its time limit a command has longer than --grace to clean up, and is retried", UNIX, async () => {
  await using stage = new JobStage({ DEMOCRACY_TIME_LIMIT: "8s" });
  // The limit must leave the second attempt time to start its guard on a busy machine.
  const script = '[ "$DEMOCRACY_ATTEMPT" = 2 ] && echo again && exit; ' +
    'trap "sleep 0.5; echo cleaned; exit 0" TERM; sleep 600 & wait';
  const member = stage.job(script, "--retries", "1", "--backoff", "10ms", "--grace", "10ms");
  assertEquals([await stage.codes(member), stage.log], [[0], ["cleaned", "again"]], stage.output);
  assertStringIncludes(member.stderr, "has run out of time: it gets SIGTERM, and SIGKILL after 20000 ms");
});

Deno.test("a command that ignores SIGTERM is killed, and its job fails", UNIX, async () => {
  await using stage = new JobStage();
  const flags = ["--time-limit", "2s", "--patience", "1s", "--retries", "0"];
  const member = stage.job('trap "" TERM; echo began; sleep 3.5; echo survived', ...flags);
  assertEquals([await stage.codes(member), stage.log], [[70], ["began"]], stage.output);
  assertStringIncludes(member.stderr, "time limit of 2000 ms");
});

Deno.test("the time of a triggered run has no fraction", () => {
  assertEquals(timeOf(new Date("2030-01-31T02:00:00.987Z")), "2030-01-31T02:00:00Z");
});

Deno.test("a cancelled command gets SIGTERM, and a pause holds its next start", UNIX, async () => {
  await using stage = new JobStage();
  const member = stage.job(
    'trap "sleep 0.5; echo cleaned; exit 0" TERM; echo began; sleep 600 & wait',
    "--grace",
    "10ms",
  );
  await stage.runnerAmong([member]);
  const order = async (action) =>
    assertEquals(await stage.codes(stage.start("jobs", action, "work")), [0], stage.output);
  await order("pause");
  await order("cancel");
  assertEquals([(await member.ended).code, stage.log], [70, ["began", "cleaned"]], stage.output);
  assertStringIncludes(member.stderr, "The command is cancelled: it gets SIGTERM");
  const restarted = stage.job("echo mended");
  await stage.until("it says why it waits", () => restarted.stderr.includes("paused"));
  assertEquals(stage.log.length, 2);
  await order("resume");
  assertEquals([await stage.codes(restarted), stage.log.at(-1)], [[0], "mended"], stage.output);
});
