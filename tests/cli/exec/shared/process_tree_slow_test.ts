/** Commands whose processes leave the guard's process group. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { assert, assertEquals } from "@std/assert";
import { LOST } from "../../../../src/cli/exec/member/execute.ts";
import { statOf } from "../../../../src/cli/exec/shared/proc.ts";
import { ProcessTree } from "../../../../src/cli/exec/shared/process_tree.ts";
import { trySignal } from "../../../../src/cli/exec/shared/signals.ts";
import { block, sleep, until } from "../../../../support/harness/waiting.ts";
import { CLEANS_UP, ENDLESS, linuxTest, LOOP, MAX_WAIT, Trial } from "../../trial.ts";

const STUBBORN = `sh -c 'trap "" TERM; echo $$; exec sleep 100'`;
const OBEDIENT = `sh -c 'trap "echo TERM; exit" TERM; ${LOOP}'`;
const WRAPPERS = {
  "a group of its own": `timeout 100 ${STUBBORN}; true`,
  "a group that the command makes": `exec timeout 100 ${STUBBORN}`,
  "a session of its own": `setsid ${STUBBORN}; true`,
  "the session of a wrapper": `setsid sh -c '("$@" &); sleep 100' sh ${STUBBORN}; true`,
  "a session below an orphan": `(timeout 100 setsid --wait ${STUBBORN} &); sleep 100`,
};
const ENDINGS = {
  "a hand-over": (trial) => trial.lose("requested"),
  "a lost lead": (trial) => trial.lose("suspended"),
  "a lease that runs out": (trial) => trial.remaining = 0,
  "the guard's death": async (trial) => process.kill((await trial.family()).guard, "SIGKILL"),
};

async function loggedProcess(trial: Trial) {
  await until("the program logs its pid", () => trial.log !== "", MAX_WAIT);
  const pid = Number(trial.log);
  const runs = () => statOf(pid) !== undefined;
  return { runs, [Symbol.dispose]: () => void (runs() && trySignal(pid, "SIGKILL")) };
}

for (const [where, script] of Object.entries(WRAPPERS)) {
  for (const [cause, end] of Object.entries(ENDINGS)) {
    linuxTest(`${cause} kills a program in ${where}`, async () => {
      await using trial = new Trial(script, 200);
      using program = await loggedProcess(trial);
      await end(trial);
      await trial.endsWith(LOST, trial.log);
      await until("the program is dead", () => !program.runs());
    });
  }
}

for (const where of ["a group of its own", "a group that the command makes"]) {
  linuxTest(`a program in ${where} that dies before its guard has still lost the lead`, async () => {
    await using trial = new Trial(WRAPPERS[where], 200);
    using _program = await loggedProcess(trial);
    const { guard } = await trial.family();
    const { kill } = process;
    using _restore = { [Symbol.dispose]: () => void (process.kill = kill) };
    // The member is preempted between its two kills, so the guard has time to report the command's exit.
    process.kill = (pid, name) => {
      if (pid === -guard && name === "SIGKILL") block(300);
      return kill(pid, name);
    };
    trial.lose("suspended");
    await trial.endsWith(LOST, trial.log);
  });
}

linuxTest(
  "a command that has exited keeps its code, although the member loses the lead before it hears so",
  async () => {
    await using trial = new Trial(`trap "exit 7" USR1; echo $$; while :; do sleep 0.02; done`, 200);
    using program = await loggedProcess(trial);
    process.kill(Number(trial.log), "SIGUSR1");
    for (let waited = 0; waited < MAX_WAIT && program.runs(); waited += 20) block(20);
    // The guard needs this time to send its report, also if the machine pauses.
    block(3000);
    trial.lose("suspended");
    await trial.endsWith(7, trial.log);
  },
);

for (const script of [`exec setsid sh -c '${CLEANS_UP}'`, `setsid sh -c '${CLEANS_UP}'; true`]) {
  const isCommand = script.startsWith("exec");
  linuxTest(`${isCommand ? "a command" : "an orphan"} outside the group gets one SIGTERM, and time`, async () => {
    await using trial = new Trial(script);
    await trial.logs("on");
    trial.signals.receive("SIGTERM");
    await trial.logs("on TERM");
    await sleep(200);
    await trial.finishesWith(isCommand ? 0 : 143, "on TERM");
    assertEquals(trial.told.filter((line) => line.includes("left running")), []);
  });
}

linuxTest("a program gets no second SIGTERM behind a wrapper that signals its own group", async () => {
  await using trial = new Trial(`exec timeout 100 sh -c '"$@"; true' sh sh -c '${CLEANS_UP}'`);
  await trial.logs("on");
  trial.signals.receive("SIGTERM");
  await trial.logs("on TERM");
  await sleep(200);
  await trial.finishesWith(143, "on TERM");
});

linuxTest("a program gets SIGTERM before SIGKILL behind a wrapper that passes nothing on", async () => {
  await using trial = new Trial(`exec setsid sh -c '"$@"; true' sh ${OBEDIENT}`, 1, 4000);
  await trial.logs("on");
  trial.signals.receive("SIGTERM");
  await trial.endsWith(143, "on TERM");
});

linuxTest("in a hand-over, such a program gets SIGTERM within the grace period", async () => {
  await using trial = new Trial(`exec setsid sh -c '"$@"; true' sh ${OBEDIENT}`, 4000, ENDLESS);
  await trial.logs("on");
  trial.lose("requested");
  await trial.endsWith(LOST, "on TERM");
});

linuxTest("it also does so if the hand-over cuts a shutdown short", async () => {
  const wrapper = `trap "echo wrapper; exit 0" TERM; "$@" & wait`;
  await using trial = new Trial(`exec setsid sh -c '${wrapper}' sh ${OBEDIENT}`, 4000, ENDLESS);
  await trial.logs("on");
  trial.signals.receive("SIGTERM");
  await trial.logs("on wrapper");
  trial.lose("requested");
  await trial.logs("on wrapper TERM");
});

linuxTest("an orphan gets SIGTERM while the command waits for it", async () => {
  const script = `trap : TERM; exec 3>&1; _=$(bash -c 'set -m; ("$@" 4>&1 >&3 &); true' sh ${OBEDIENT}); exit 0`;
  await using trial = new Trial(script, 4000);
  await trial.logs("on");
  trial.signals.receive("SIGTERM");
  await trial.endsWith(0, "on TERM");
});

for (const [mode, launch] of [["group", "setsid"], ["mixed", ""]] as const) {
  linuxTest(`with the kill mode ${mode}, a master's worker gets neither a reload nor a request to stop`, async () => {
    const master = `trap "echo master" HUP TERM; ${launch} sh -c '${CLEANS_UP}' & until wait; do :; done`;
    await using trial = new Trial(master, ENDLESS, ENDLESS, mode);
    await trial.logs("on");
    trial.signals.receive("SIGHUP");
    await trial.logs("on master");
    trial.signals.receive("SIGTERM");
    await trial.logs("on master master");
    await sleep(200);
    await trial.finishesWith(0, "on master master");
  });
}

linuxTest("with the kill mode mixed, what outlives the command gets only SIGKILL", async () => {
  await using trial = new Trial(`sh -c 'trap "echo TERM" TERM; echo $$; sleep 100'; true`, 300, 300, "mixed");
  using program = await loggedProcess(trial);
  const { log } = trial;
  trial.signals.receive("SIGTERM");
  await trial.endsWith(143, log);
  assertEquals(program.runs(), false);
});

for (const [launch, isDaemon] of [["nohup", false], ["timeout 100", false], ["setsid", true]] as const) {
  linuxTest(`"${launch} program &" ${isDaemon ? "outlives its script" : "is stopped with one warning"}`, async () => {
    await using trial = new Trial(`${launch} sh -c 'echo $$; exec sleep 100' & until [ -s log ]; do sleep 0.02; done`);
    using program = await loggedProcess(trial);
    await trial.endsWith(0, trial.log);
    assertEquals(program.runs(), isDaemon);
    assertEquals(trial.told.filter((line) => line.includes("left running")).length, isDaemon ? 0 : 1);
  });
}

linuxTest("a process that has the pid of a noted one is left alone", async () => {
  const [guard, stranger] = [0, 1].map(() => spawn("sleep", ["100"], { detached: true, stdio: "ignore" }));
  const [guardEnded, strangerEnded] = [once(guard, "exit"), once(stranger, "exit")];
  const tree = new ProcessTree(guard.pid);
  const earlier = { pid: stranger.pid, start: statOf(stranger.pid).start - 1 };
  tree.adopt([earlier]);
  tree.kill();
  await guardEnded;
  tree.adopt([earlier]);
  assert(await tree.killRest(MAX_WAIT));
  stranger.kill("SIGTERM");
  assertEquals(await strangerEnded, [null, "SIGTERM"]);
});
