/** `exec --job`: how a run of the command counts, and how the job and the signals decide the exit code. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { executeJob, planOf } from "../../../../src/cli/exec/member/job.ts";
import { JobCommand } from "../../../../src/cli/exec/member/job_command.ts";
import { commandFailure, guardExit, guardFailure } from "../../../../src/cli/exec/member/start_failure.ts";
import { StoppedRun } from "../../../../src/jobs/context.ts";
import { FakeDemocracy } from "../../../../src/testing/fake_democracy.ts";
import { mapStore } from "../../../../support/harness/map_store.ts";
import { quiet } from "../../../../support/harness/members.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { skipIf } from "../../../tools.ts";

const ENDLESS = 600_000;
const CONTEXT = { token: 1, attempt: 2, signal: new AbortController().signal, remaining: () => 2 * ENDLESS };

function commandOf(...command) {
  const timing = { grace: ENDLESS, margin: 1, period: 20 };
  const environment = { ...process.env, DEMOCRACY_DUE_AT: "inherited" };
  return new JobCommand({ command, environment, timing, leave: () => [], tell() {} }, ENDLESS);
}

const outcomeOf = (command, context) =>
  command.run({ ...CONTEXT, ...context }).then(
    () => "succeeded",
    (error) => error instanceof StoppedRun ? "lost" : error.message,
  );

Deno.test("a failed start has the shell's exit code, and needs a restart only if exec is at fault", () => {
  const errorOf = (code) => Object.assign(new Error("spawn"), { code });
  const codes = ["ENOENT", "EACCES"].map(errorOf);
  const failures = [...codes.map(commandFailure), ...codes.map(guardFailure), guardExit(9)];
  assertEquals(failures.map(({ exitCode }) => exitCode), [127, 126, 126, 126, 126]);
  assertEquals(failures.map(({ needsRestart }) => needsRestart), [false, false, true, false, true]);
  assertEquals(commandFailure(errorOf("E2BIG")).why, "spawn");
  assertMatch(failures[4].why, /exited with 9/u);
});

Deno.test(skipIf(LACKS.processGroups, "a run gets its attempt and its due time, and counts by its exit"), async () => {
  const rows = [
    ['test "$DEMOCRACY_ATTEMPT $DEMOCRACY_DUE_AT" = "2 1970-01-01T00:00:01Z"', { at: new Date(1500) }, /^succeeded$/u],
    ['test -z "${DEMOCRACY_DUE_AT+set}" && exit 3', {}, /exited with 3$/u],
    ["exit 143", {}, /^lost$/u],
  ];
  for (const [script, context, outcome] of rows) {
    const command = Object.assign(commandOf("sh", "-c", script), { closedBy: "SIGTERM" });
    assertMatch(await outcomeOf(command, context), outcome);
    assertEquals([command.isRunning, command.guarded], [false, undefined]);
  }
});

Deno.test("after a stop, or without its lease, a run is lost and starts nothing", async () => {
  const stopped = commandOf("/no/such/program");
  stopped.stop();
  assertEquals(await outcomeOf(stopped), "lost");
  assertEquals(await outcomeOf(commandOf("/no/such/program"), { signal: AbortSignal.abort() }), "lost");
});

/** A fake member on which `execute` runs the job "a". `run` stands in for the command. */
function stage(run) {
  const democracy = new FakeDemocracy({ logger: quiet });
  const store = mapStore();
  const [signals, told, original] = [{}, [], JobCommand.prototype.run];
  JobCommand.prototype.run = run;
  return {
    democracy,
    signals,
    told,
    execute: (values) =>
      executeJob({ democracy, store, signals, plan: planOf({ job: "a", ...values }), tell: (text) => told.push(text) }),
    async [Symbol.asyncDispose]() {
      JobCommand.prototype.run = original;
      await democracy.close();
    },
  };
}

Deno.test("a job exits with 70 if it fails for good, and with 0 once any run has succeeded", async () => {
  let runs = 0;
  await using job = stage(() => ++runs === 1 ? Promise.reject(new Error("down")) : Promise.resolve());
  for (const expected of [[70, 1, false], [0, 2, false], [0, 2, true]]) {
    assertEquals([await job.execute({ retries: 0 }), runs, job.told.at(-1).includes("already")], expected);
  }
  assertEquals(job.signals.recipient, undefined);
  await job.democracy.close();
  await assertRejects(() => job.execute({ job: "b" }));
});

Deno.test("a first signal lets the run finish, and only one that comes 250 ms later stops it", async () => {
  const [began, ended] = [Promise.withResolvers(), Promise.withResolvers()];
  const calls = [];
  await using job = stage(function () {
    const guarded = { signal: (name) => calls.push(name) };
    began.resolve(Object.assign(this, { isRunning: true, guarded, stop: () => calls.push("stop") }));
    return ended.promise;
  });
  const code = job.execute();
  const command = await began.promise;
  const rows = [[0, "SIGHUP", ["SIGHUP"]], [1000, "SIGINT", []], [1249, "SIGINT", []], [1250, "SIGTERM", ["stop"]]];
  const seen = rows.map(([now, name]) => {
    performance.now = () => now;
    job.signals.recipient.signal(name, { ends: name !== "SIGHUP" });
    delete performance.now;
    return [now, name, calls.splice(0)];
  });
  ended.reject(new StoppedRun("stopped"));
  assertEquals([seen, command.closedBy, await code], [rows, "SIGINT", 130]);
});

Deno.test("a schedule runs at its times, until its member can start no command any more", async () => {
  const times = [];
  await using job = stage(function ({ at }) {
    if (times.push(at.getUTCSeconds()) === 2) this.onUnable(126);
  });
  const code = job.execute({ schedule: "10,20 * * * * *" });
  await setImmediate();
  await job.democracy.advance(20_000);
  assertEquals([await code, times], [126, [10, 20]]);
});
