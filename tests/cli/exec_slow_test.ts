import process from "node:process";
import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { sleep, until } from "../../support/harness/waiting.ts";
import { Command, runCli } from "../../support/harness/command.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

/** A machine's pause must not reach the lease's grace period. Each command starts a tenth of the timeout late. */
const ALONE = [
  "exec",
  "--source",
  "127.0.0.1:0",
  "--peers",
  "",
  "--interval",
  "100ms",
  "--timeout",
  "5s",
  "--quarantine=until-idle",
  "--",
];

const test = (name, body) => Deno.test(skipIf(LACKS.processGroups, name), body);

/** Asserts the exit code. The failure message includes the program's output. */
function assertEnded(
  run: { readonly code: number | null; readonly stdout: string; readonly stderr: string },
  code: number,
): void {
  assertEquals(run.code, code, `exec should have ended with ${code}; it said:\n${run.stdout}${run.stderr}`);
}

test("exec gives the command its token and its arguments, and ends with its exit code", async () => {
  const run = await runCli([...ALONE, "sh", "-c", 'echo "$DEMOCRACY_TOKEN $1"; exit 7', "sh", "--help"]);
  assertEnded(run, 7);
  assertMatch(run.stdout, /^\d{13} --help\n$/u, `a token and the argument; it said:\n${run.stderr}`);
});

test("exec keeps secrets and the resign token out of the environments of its command and guard", async () => {
  const path = await Deno.makeTempFile({ prefix: "democracy_" });
  try {
    await Deno.writeTextFile(path, "0123456789abcdef of the file\n");
    const script = 'env; if [ -r /proc/$PPID/environ ]; then tr "\\0" "\\n" < /proc/$PPID/environ; fi';
    const shared = { DEMOCRACY_RESIGN_TOKEN: "a resign token", DEMOCRACY_ID: "m7", OTHER: "kept" };
    for (const [name, value] of [["DEMOCRACY_SECRET", "0123456789abcdef"], ["DEMOCRACY_SECRET_FILE", path]] as const) {
      const { code, stdout, stderr } = await runCli([...ALONE, "sh", "-c", script], { ...shared, [name]: value });
      assertEquals([code, /warn|fewer/u.test(stderr)], [0, false], stderr);
      for (const kept of ["OTHER=kept", "DEMOCRACY_ID=m7", "DEMOCRACY_TOKEN="]) assertStringIncludes(stdout, kept);
      for (const hidden of ["DEMOCRACY_SECRET", "DEMOCRACY_RESIGN", "0123456789abcdef", "a resign token", path]) {
        assertEquals(stdout.includes(hidden), false, `the command sees ${hidden}`);
      }
    }
  } finally {
    await Deno.remove(path);
  }
});

test("exec exits with 128 plus the signal number if a signal killed the command", async () => {
  assertEnded(await runCli([...ALONE, "sh", "-c", "kill -TERM $$"]), 143);
  assertEnded(await runCli([...ALONE, "sh", "-c", "kill -KILL $$"]), 137);
});

test("exec exits with 127 if the command is missing, and 126 if it is not executable", async () => {
  const missing = await runCli([...ALONE, "no-such-command"]);
  assertEnded(missing, 127);
  assertStringIncludes(missing.stderr, 'Cannot run "no-such-command"');
  assertEnded(await runCli([...ALONE, "/"]), 126);
});

test("signals pass through to the command, which decides", async () => {
  const script = 'trap "echo got USR2" USR2; trap "echo got TERM; exit 5" TERM; echo on; while :; do sleep 0.05; done';
  const command = new Command([...ALONE, "sh", "-c", script]);
  try {
    await until("it runs", () => command.stdout.includes("on\n"), 20_000);
    command.signal("SIGUSR2");
    await until("it got SIGUSR2", () => command.stdout.includes("got USR2\n"));
    command.signal("SIGTERM");
    assertEnded({ ...command.output, ...await command.ended }, 5);
    assertStringIncludes(command.stdout, "got TERM\n");
  } finally {
    await command.kill();
  }
});

test("a signal right after the command starts reaches the command", async () => {
  // The command's parent is the guard. The guard's parent is the member, which receives the signal.
  const script = 'trap "exit 5" TERM; kill -TERM "$(ps -o ppid= -p "$PPID" | tr -d " ")"; while :; do sleep 0.05; done';
  for (let time = 0; time < 4; time++) assertEnded(await runCli([...ALONE, "sh", "-c", script]), 5);
});

test("exec leaves no process behind, including background ones", async () => {
  const run = await runCli([...ALONE, "sh", "-c", "sleep 60 & echo $!"]);
  assertEnded(run, 0);
  const pid = Number(run.stdout);
  await until("its child is gone", () => {
    try {
      process.kill(pid, 0);
      return false;
    } catch {
      return true;
    }
  });
});

test("a waiting exec ignores a reload, and SIGTERM ends it without running the command", async () => {
  const flags = [...ALONE.slice(0, -1), "--eligible=false", "--timeout=3s", "--grace=2400ms", "--"];
  const command = new Command([...flags, "echo", "never"]);
  try {
    await until("it waits", () => command.stderr.includes("Waiting for the lead"), 20_000);
    assertMatch(command.stderr, /shortened from 2400 to 1985 ms.*--drift/u);
    for (const name of ["SIGHUP", "SIGUSR1", "SIGUSR2", "SIGWINCH"] as const) command.signal(name);
    await sleep(500);
    command.signal("SIGTERM");
    assertEnded({ ...command.output, ...await command.ended }, 143);
    assertEquals(command.stdout, "", "the command must not have run");
  } finally {
    await command.kill();
  }
});

test("the member is killed: the command is asked to end, and killed when it does not", async () => {
  const script = 'trap "echo got TERM" TERM; echo "pid $$"; while :; do sleep 0.05; done';
  const command = new Command([...ALONE, "sh", "-c", script]);
  try {
    await until("it runs", () => command.stdout.includes("pid "), 20_000);
    await command.kill();
    await until("it was asked to end", () => command.stdout.includes("got TERM\n"));
    // Standard output closes when the last process in the group exits.
    assertEquals((await command.ended).signal, "SIGKILL", `how the member ended; it said:\n${command.stderr}`);
  } finally {
    await command.kill();
  }
});

test("a program behind a wrapper finishes its clean-up when the member gets SIGTERM or is killed", async () => {
  const program = 'trap "sleep 0.2; echo cleaned; exit" TERM; echo on; while :; do sleep 0.05; done';
  // The grace period fits only if the drift is passed on.
  const flags = [...ALONE.slice(0, -1), "--timeout=30s", "--drift=0.01", "--grace=28s", "--"];
  await Promise.all((["SIGTERM", "SIGKILL"] as const).map(async (signal) => {
    const command = new Command([...flags, "sh", "-c", 'sh -c "$0"; true', program]);
    try {
      await until("it runs", () => command.stdout === "on\n", 20_000);
      command.signal(signal);
      await command.ended;
      assertEquals([command.stdout, command.stderr.includes("shortened")], ["on\ncleaned\n", false], signal);
    } finally {
      await command.kill();
    }
  }));
});

test("exec --election runs its command under the lead of that election, with its token", async () => {
  const separator = ALONE.indexOf("--");
  const args = [...ALONE.slice(0, separator), "--election", "nightly", "--"];
  const run = await runCli([...args, "sh", "-c", 'echo "$DEMOCRACY_TOKEN"']);
  assertEnded(run, 0);
  assertMatch(run.stdout, /^\d{13}\n$/u, `a token; it said:\n${run.stderr}`);
  const refused = await runCli([...args.slice(0, -2), "x".repeat(65), "--", "true"]);
  assertStringIncludes(refused.stderr, "at most 64 bytes long, got 65");
});
