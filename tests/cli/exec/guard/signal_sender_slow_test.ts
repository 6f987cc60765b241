import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { assertEquals } from "@std/assert";
import { LOST } from "../../../../src/cli/exec/member/execute.ts";
import { SignalSender } from "../../../../src/cli/exec/guard/signal_sender.ts";
import { temporaryFolder } from "../../../repository_copy.ts";
import { Child } from "../../../../support/harness/child.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { until } from "../../../../support/harness/waiting.ts";
import { toolTest } from "../../../tools.ts";
import { ENDLESS, linuxTest, MAX_WAIT, Trial } from "../../trial.ts";

const PYTHON = { program: "python3", probe: ["--version"], debian: "python3" };
/** Logs the signals that sudo before 1.9.13 would pass on, and "dropped" for the others. Ends as `CLEANS_UP` does. */
const OLD_SUDO = `python3 -uc 'import os, signal
names = {getattr(signal, "SIG" + name): name for name in "HUP INT QUIT TERM USR1 USR2 WINCH".split()}
signal.pthread_sigmask(signal.SIG_BLOCK, names)
signal.alarm(100)
def is_in_group(pid):
    try: return os.getpgid(pid) == os.getpgrp()
    except ProcessLookupError: return False
print("on")
while not os.path.exists("go"):
    got = signal.sigtimedwait(names, 0.02)
    if got: print("dropped" if is_in_group(got.si_pid) else names[got.si_signo])
print("cleaned")'`;

const sudoTest = (name, body) => LACKS.linux ? linuxTest(name, body) : toolTest(PYTHON, name, body);

for (const mode of ["group", "mixed"] as const) {
  await sudoTest(`with the kill mode ${mode}, an old sudo takes each forwarded signal once`, async () => {
    await using trial = new Trial(`exec ${OLD_SUDO}`, ENDLESS, ENDLESS, mode);
    let log = "on";
    await trial.logs(log);
    for (const name of ["TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH"] as const) {
      trial.signals.receive(`SIG${name}`);
      await trial.logs(log += ` ${name}`);
    }
    await trial.finishesWith(0, log);
  });
}

const ENDINGS = {
  "in a hand-over": (trial) => trial.lose("requested"),
  "when the lease is running out": (trial) => trial.remaining = ENDLESS / 2,
};

for (const [when, end] of Object.entries(ENDINGS)) {
  await sudoTest(`an old sudo takes SIGTERM ${when}`, async () => {
    await using trial = new Trial(`exec ${OLD_SUDO}`);
    await trial.logs("on");
    end(trial);
    await trial.finishesWith(LOST, "on TERM");
  });
}

await sudoTest("an old sudo takes SIGTERM when its script has left it behind", async () => {
  await using trial = new Trial(`${OLD_SUDO} & until [ -s log ]; do sleep 0.02; done; exit 7`);
  await trial.finishesWith(7, "on TERM");
});

for (const fate of ["SIGKILL", "SIGSTOP"]) {
  await sudoTest(`an old sudo takes SIGTERM if the member gets ${fate} as it stops the command`, async () => {
    using folder = temporaryFolder();
    const path = `${folder.cwd}/log`;
    const logs = (text) => until(text, () => existsSync(path) && readFileSync(path, "utf8") === text, MAX_WAIT);
    const command = ["sh", "-c", `cd "$0"; exec ${OLD_SUDO} >log`, folder.cwd];
    await using member = new Child([
      Deno.execPath(),
      "eval",
      `import { GuardedCommand } from "${import.meta.resolve("../../../../src/cli/exec/member/guarded_command.ts")}";
      const timing = { grace: ${ENDLESS}, margin: 10, period: 20 };
      const assignment = { member: process.pid, command: ${JSON.stringify(command)}, timing };
      const guarded = new GuardedCommand(assignment, process.env, () => ({ remaining: 1e7, token: 1, leave: [] }));
      guarded.arm();
      process.stdin.once("data", () => {
        guarded.terminate();
        process.kill(process.pid, "${fate}");
      });`,
    ]);
    try {
      await logs("on\n");
      await member.say("stop");
      await logs("on\nTERM\n");
      member.signal("SIGKILL");
    } finally {
      writeFileSync(`${folder.cwd}/go`, "");
    }
    await logs("on\nTERM\ncleaned\n");
  });
}

const FAULTS = { "is missing": undefined, "is killed": "kill -KILL $$", "is stopped": 'kill -STOP $$; eval "$2"' };

for (const [fault, script] of Object.entries(FAULTS)) {
  linuxTest(`a signal arrives although the shell ${fault}`, async () => {
    using folder = temporaryFolder();
    const shell = `${folder.cwd}/sh`;
    if (script !== undefined) writeFileSync(shell, `#!/bin/sh\n${script}`, { mode: 0o755 });
    const target = spawn("sleep", ["30"], { detached: true, stdio: "ignore" });
    new SignalSender(shell).send(-target.pid, "SIGTERM");
    assertEquals(await once(target, "exit"), [null, "SIGTERM"]);
  });
}

linuxTest("signals keep their order, and copies of a waiting one are merged", async () => {
  using folder = temporaryFolder();
  const shell = `${folder.cwd}/sh`;
  writeFileSync(shell, '#!/bin/sh\necho "$2" >>"$0.log"', { mode: 0o755 });
  const sender = new SignalSender(shell);
  for (const name of ["SIGWINCH", "SIGWINCH", "SIGCONT"] as const) sender.send(Deno.pid, name);
  await sender.sent;
  sender.send(Deno.pid, "SIGWINCH");
  await sender.sent;
  assertEquals(readFileSync(`${shell}.log`, "utf8").match(/[A-Z]+/gu), ["WINCH", "CONT", "WINCH"]);
});

linuxTest("the last signal of a burst is sent last", async () => {
  using folder = temporaryFolder();
  const shell = `${folder.cwd}/sh`;
  writeFileSync(shell, '#!/bin/sh\necho "$2" >>"$0.log"', { mode: 0o755 });
  const sender = new SignalSender(shell);
  for (const name of ["SIGWINCH", "SIGCONT", "SIGWINCH"] as const) sender.send(Deno.pid, name);
  await sender.sent;
  assertEquals(readFileSync(`${shell}.log`, "utf8").match(/[A-Z]+/gu), ["CONT", "WINCH"]);
});
