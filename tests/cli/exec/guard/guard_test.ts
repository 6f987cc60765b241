/** The guard's rules for a lease. The test plays the member. Times are hours, so that no outcome depends on speed. */

import { assertEquals } from "@std/assert";
import { spawn } from "node:child_process";
import { scriptArguments } from "../../../../src/cli/exec/shared/script_arguments.ts";
import { trySignal } from "../../../../src/cli/exec/shared/signals.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { until } from "../../../../support/harness/waiting.ts";
import { skipIf } from "../../../tools.ts";

const HOUR = 3_600_000;
/** It survives SIGTERM, and ends by itself after a minute. */
const SCRIPT = 'trap "echo TERM" TERM; echo "$DEMOCRACY_TOKEN"; for _ in 1 2 3 4 5 6; do sleep 10 & wait; done';

/** Starts a guard whose margin is an hour. It asks for the lease only when the test arms it. */
function startGuard(grace = HOUR) {
  const timing = { grace, margin: HOUR, period: HOUR };
  const assignment = JSON.stringify({ member: Deno.pid, command: ["sh", "-c", SCRIPT], timing });
  const args = [...scriptArguments(import.meta.resolve("../../../../src/cli/exec/guard/guard.ts")), assignment];
  const child = spawn(Deno.execPath(), args, { detached: true, stdio: ["ignore", "pipe", "inherit", "ipc"] });
  const [reports, lines] = [[], []];
  child.on("message", (report) => reports.push(report));
  child.stdout.on("data", (bytes) => lines.push(...String(bytes).trim().split("\n")));
  const tell = (command) => child.connected && child.send(command, () => {});
  const asks = () => reports.filter(({ type }) => type === "ask");
  const isKilled = () => child.signalCode === "SIGKILL";
  return {
    lines,
    reports,
    isKilled,
    disconnect: () => child.disconnect(),
    /** Returns the guard's state once it has obeyed all earlier commands. */
    async state() {
      const { length } = asks();
      tell({ type: "arm" });
      await until("the guard asks, or is gone", () => asks().length > length || isKilled());
      return isKilled() ? "killed" : reports.some(({ type }) => type === "ending") ? "ending" : "calm";
    },
    /** Answers the latest question, as if that had been asked `late` or `wallLate` ms earlier by one of the clocks. */
    answer(remaining, { token = 7, late = 0, wallLate = 0 } = {}) {
      const { at, wall } = asks().at(-1);
      tell({ type: "lease", at: at - late, wall: wall - wallLate, remaining, token, leave: [] });
    },
    async [Symbol.asyncDispose]() {
      if (!isKilled()) trySignal(-child.pid, "SIGKILL");
      await until("the guard has ended", isKilled);
    },
  };
}

async function running(grace?) {
  const guard = startGuard(grace);
  await guard.state();
  guard.answer(3 * HOUR);
  await until("the command runs", () => guard.lines.length > 0);
  return guard;
}

const test = (name, body) => Deno.test(skipIf(LACKS.processGroups, name), body);

test("a command starts only with a token, and with time for the grace period and the margin", async () => {
  await using guard = startGuard();
  await guard.state();
  guard.answer(1.9 * HOUR, { token: 5 });
  guard.answer(3 * HOUR, { token: 0 });
  guard.answer(3 * HOUR, { token: 7 });
  await until("the command runs", () => guard.lines.length > 0 || guard.isKilled());
  assertEquals([await guard.state(), guard.lines], ["calm", ["7"]]);
});

test("a command gets SIGTERM once only the grace period and the margin are left", async () => {
  await using guard = await running();
  guard.answer(2.1 * HOUR);
  assertEquals(await guard.state(), "calm");
  guard.answer(1.9 * HOUR);
  assertEquals(await guard.state(), "ending");
  await until("the command has got it", () => guard.lines.includes("TERM"));
});

const FATAL = {
  "only the margin is left": [0.9 * HOUR],
  "an answer comes late": [3 * HOUR, { late: 2.1 * HOUR }],
  "an answer comes after a suspend, which only the wall clock shows": [3 * HOUR, { wallLate: 2.1 * HOUR }],
  "the lease has another token": [3 * HOUR, { token: 8 }],
};

for (const [when, answer] of Object.entries(FATAL)) {
  test(`a command is killed at once if ${when}`, async () => {
    await using guard = await running();
    guard.answer(...answer);
    assertEquals(await guard.state(), "killed");
  });
}

test("a guard that has no time for SIGTERM still reports why it kills", async () => {
  await using guard = await running();
  guard.answer(0.9 * HOUR);
  await until("it has reported", () => guard.reports.some(({ type }) => type === "ending"));
});

test("SIGKILL follows SIGTERM even if the lease is renewed", async () => {
  await using guard = await running(300);
  guard.answer(HOUR + 300);
  guard.answer(3 * HOUR);
  await until("it is killed", guard.isKilled);
});

test("a command gets SIGTERM when its member is gone, however long the lease", async () => {
  await using guard = await running();
  guard.disconnect();
  await until("the command has got it", () => guard.lines.includes("TERM"));
});
