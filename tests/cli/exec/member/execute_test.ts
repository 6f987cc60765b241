import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { assertEquals, assertLessOrEqual, assertMatch } from "@std/assert";
import { block, until } from "../../../../support/harness/waiting.ts";
import { LOST } from "../../../../src/cli/exec/member/execute.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { skipIf } from "../../../tools.ts";
import { sweep } from "../../guard_family.ts";
import { CLEANS_UP, ENDLESS, linuxTest, LOOP, MAX_WAIT, TIMEOUT, Trial } from "../../trial.ts";

const WRAPPED = `sh -c '${CLEANS_UP}'; true`;

const test = (name, body) => Deno.test(skipIf(LACKS.processGroups, name), body);

const CAUSES: Readonly<Record<string, readonly [cause: (trial: Trial) => unknown, code: number]>> = {
  "SIGTERM": [(trial) => trial.signals.receive("SIGTERM"), 143],
  "SIGTERM and then a hand-over": [(trial) => [trial.signals.receive("SIGTERM"), trial.lose("requested")], 143],
  "a failed check": [(trial) => trial.checked.drain(), LOST],
  "a lease that is running out": [(trial) => trial.remaining = ENDLESS / 2, LOST],
  "a voluntary hand-over": [(trial) => trial.lose("requested"), LOST],
};

for (const [name, [cause, code]] of Object.entries(CAUSES)) {
  test(`after ${name}, a program behind a wrapper gets one SIGTERM and time to clean up`, async () => {
    await using trial = new Trial(WRAPPED);
    await trial.logs("on");
    cause(trial);
    await trial.finishesWith(code, "on TERM");
    assertEquals(trial.told.filter((line) => line.includes("shutdown short")), []);
  });
}

test("after a failed check, the command gets patience, and not only its grace period", async () => {
  await using trial = new Trial(CLEANS_UP, 0, ENDLESS);
  await trial.logs("on");
  void trial.checked.drain();
  await trial.finishesWith(LOST, "on TERM");
});

test("a SIGTERM after a failed check does not reach the command as a second one", async () => {
  await using trial = new Trial(CLEANS_UP);
  await trial.logs("on");
  void trial.checked.drain();
  await trial.logs("on TERM");
  trial.signals.receive("SIGTERM");
  await sleep(500);
  await trial.finishesWith(0, "on TERM");
});

/** Lets the command clean up after `first` has stopped it and the lease has changed to `remaining`. */
const andThen = (first, remaining) => async (trial) => {
  first(trial);
  await trial.logs("on TERM");
  trial.remaining = remaining;
  await sleep(100);
  await trial.finishesWith(LOST, "on TERM");
};

/** Whether the lease was renewed too late, how the lead is lost, and the grace period. */
const LOSSES = {
  "a lease that runs low and recovers": [true, andThen((trial) => trial.remaining = ENDLESS / 2, 2 * ENDLESS)],
  "a lease that runs low with no grace period": [true, (trial) => trial.remaining = 9, 0],
  "a lease that expires": [true, (trial) => trial.lose("lease-expired")],
  "a failed check, though the lease then runs low": [false, andThen((trial) => trial.checked.drain(), ENDLESS / 2)],
  "a hand-over": [false, andThen((trial) => trial.lose("requested"), 0)],
  "a member with a higher weight": [false, (trial) => trial.lose("outweighed")],
  "a suspend": [false, (trial) => trial.lose("suspended")],
};

for (const [name, [isLate, cause, grace]] of Object.entries(LOSSES)) {
  test(`after ${name}, the log ${isLate ? "names" : "does not name"} --timeout`, async () => {
    await using trial = new Trial(CLEANS_UP, grace);
    await trial.logs("on");
    await cause(trial);
    await until("exec ends", () => trial.code === LOST, MAX_WAIT);
    assertMatch(
      trial.told.at(-1),
      isLate
        ? /^Lost the lead .* not renewed.*raise --timeout\. To change --timeout, stop all members first$/u
        : /^Lost the lead \(token 1\)$/u,
    );
  });
}

test("after a pause, the member does not answer each of the guard's old questions", async () => {
  await using trial = new Trial(LOOP);
  await trial.logs("on");
  let reads = 0;
  Object.defineProperty(trial, "remaining", { get: () => (reads++, 2 * ENDLESS), set() {} });
  // The guard asks 25 times meanwhile. Afterwards the member reads its lease twice in each period of 20 ms.
  block(500);
  await sleep(40);
  assertLessOrEqual(reads, 12);
});

test("the children of a command that exits get SIGTERM and time to clean up, and its exit code counts", async () => {
  await using trial = new Trial(`sh -c '${CLEANS_UP}' & until [ -s log ]; do sleep 0.02; done; exit 7`);
  await trial.finishesWith(7, "on TERM");
});

test("a program outlives its wrapper by more than the grace period, and gets no second SIGTERM", async () => {
  await using trial = new Trial(`trap "sleep 0.1; exit 9" TERM; sh -c '${CLEANS_UP}' & wait`, 1, ENDLESS);
  await trial.logs("on");
  trial.signals.receive("SIGTERM");
  await new Promise((resolve) => setTimeout(resolve, 300));
  await trial.finishesWith(9, "on TERM");
});

test("a background job, which ignores SIGINT, gets SIGTERM before it is killed", async () => {
  await using trial = new Trial(`sh -c 'trap "echo TERM; exit" TERM; ${LOOP}' & wait`, 1, 3000);
  await trial.logs("on");
  trial.signals.receive("SIGINT");
  await trial.endsWith(130, "on TERM");
});

test("children that ignore SIGTERM are killed after the grace period", async () => {
  await using trial = new Trial(`trap "" TERM; sleep 600 & exit 7`, 50);
  await trial.endsWith(7, "");
});

test("a lead that ends without notice leaves no grace period", async () => {
  await using trial = new Trial(WRAPPED);
  await trial.logs("on");
  trial.lose("suspended");
  await trial.endsWith(LOST, "on");
});

test("a member that crashes kills the group before its other exit listeners hand over", async () => {
  await using trial = new Trial(WRAPPED);
  await trial.logs("on");
  process.listeners("exit")[0]?.(1);
  await trial.endsWith(LOST, "on");
});

test("a lost lead is not blamed on a signal that the command has survived", async () => {
  await using trial = new Trial(`trap "echo got" HUP INT QUIT TERM; ${LOOP}`);
  let log = "on";
  await trial.logs(log);
  for (const [name, wait] of [["SIGTERM", 90_000], ["SIGINT", 0], ["SIGQUIT", 2 * TIMEOUT], ["SIGHUP", 0]] as const) {
    trial.signals.receive(name);
    await trial.logs(log += " got");
    trial.now += wait;
  }
  trial.lose("lease-expired");
  await trial.endsWith(LOST, log);
  assertEquals(trial.signals.isReplaced, false);
});

test("a lead that is lost during a slow shutdown ends exec as the signal asked", async () => {
  await using trial = new Trial(CLEANS_UP);
  await trial.logs("on");
  trial.signals.receive("SIGTERM");
  await trial.logs("on TERM");
  trial.now += 60_000;
  trial.lose("lease-expired");
  await trial.endsWith(143, "on TERM");
  assertEquals(trial.signals.isReplaced, true);
  assertMatch(trial.told.at(-1), /shutdown short, because the lease was running out/u);
});

test("before the command starts, a reload is dropped and a request to stop stands", async () => {
  await using trial = new Trial(LOOP);
  // Too little for the guard to start the command.
  trial.remaining = ENDLESS / 2;
  trial.signals.receive("SIGHUP");
  await until("the guard exists", () => trial.signals.recipient !== undefined, MAX_WAIT);
  trial.signals.receive("SIGHUP");
  trial.signals.receive("SIGINT");
  trial.now += ENDLESS;
  await trial.endsWith(130, "");
});

test("a lease that never leaves time for the grace period ends the lead, with the reason", async () => {
  await using trial = new Trial(LOOP, 300);
  trial.remaining = 200;
  await trial.endsWith(LOST, "");
  assertMatch(
    trial.told.join("\n"),
    /lease leaves no time for the command's grace period.*shorter --timeout\nLost the lead/u,
  );
});

/** Signals are forwarded in order, so once the command has logged a later one, no copy of an earlier one is to come. */
const COUNTS = `for name in INT QUIT; do trap "echo $name" $name; done; ${CLEANS_UP}`;

for (const [name, later] of [["TERM", "INT"], ["INT", "QUIT"], ["QUIT", "INT"]] as const) {
  linuxTest(`SIG${name} to every process reaches the command once, and a later one is forwarded`, async () => {
    await using trial = new Trial(`ulimit -c 0; ${COUNTS}`);
    await trial.logs("on");
    let log = "on";
    for (const isSwept of [true, false, true]) {
      const family = await trial.family();
      // A parent such as npx forwards its own signal.
      trial.signals.receive(`SIG${name}`);
      trial.signals.receive(`SIG${name}`);
      if (isSwept) sweep(family, `SIG${name}`);
      await trial.logs(log += ` ${name}`);
      trial.signals.receive(`SIG${later}`);
      await trial.logs(log += ` ${later}`);
    }
    await trial.finishesWith(0, log);
  });
}

linuxTest("a program gets no second SIGTERM if its wrapper dies before exec has its own signal", async () => {
  await using trial = new Trial(`sh -c '${COUNTS}'; true`);
  await trial.logs("on");
  const family = await trial.family();
  sweep(family, "SIGTERM");
  await trial.logs("on TERM");
  // Long enough for a second signal to show. The test does not depend on it to pass.
  await new Promise((resolve) => setTimeout(resolve, 300));
  await trial.finishesWith(143, "on TERM");
});

for (const [what, sent] of [["gets the signal too", "SIGTERM"], ["is stopped", "SIGSTOP"]] as const) {
  linuxTest(`the command is told to stop if its guard ${what}`, async () => {
    await using trial = new Trial(COUNTS);
    await trial.logs("on");
    // After this round trip, the guard has reported the command's start.
    trial.signals.receive("SIGINT");
    await trial.logs("on INT");
    const { guard } = await trial.family();
    process.kill(guard, sent);
    trial.signals.receive("SIGTERM");
    await trial.logs("on INT TERM");
    process.kill(guard, "SIGCONT");
    await trial.finishesWith(0, "on INT TERM");
  });
}
