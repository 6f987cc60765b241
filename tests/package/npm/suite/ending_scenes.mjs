// Tests that another member leads well before the lease ends, however a process terminates itself.
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { freeAddresses, MemberProcess, STEADY, until } from "./support.mjs";

/** The lease outlasts the test, so only a hand-over can make another member lead. */
const LONG_LEASE = { interval: 100, timeout: 300_000, quarantine: "until-idle" };
const ENDINGS = {
  exception: { code: 1, says: /boom/ },
  rejection: { code: 1, says: /boom/ },
  "exception while closing": { code: 1, says: /boom/ },
  exit: { code: 7, says: /^$/ },
};

function untilAll(members, holds, what) {
  return until(() => {
    for (const member of members) member.ask("status");
    return members.every((member) => holds(member.last("status") ?? {}));
  }, what);
}

/** Makes the first member lead, with the others as its possible successors. */
async function electFirst(members) {
  const [first, ...others] = members;
  // Deno may have to fetch and compile the sources first.
  await until(() => members.every((member) => member.last("ready")), "all to start", 90_000);
  // A member that joined after the first vote would stay in quarantine for a whole lease.
  await untilAll(members, ({ ready }) => ready, "all to be able to vote");
  first.ask("stand");
  await until(() => members.every((member) => member.last("leader")?.id), "all to know the leader");
  for (const other of others) other.ask("stand");
  await untilAll(members, ({ candidates }) => candidates === members.length, "all to know the candidates");
}

/** Ends the leader of three members in the given way. Another must lead, and the exit status must be the usual one. */
export async function assertHandsOver(way, options, start) {
  const peers = await freeAddresses(3);
  const members = peers.map((source) =>
    new MemberProcess({ source, peers, broadcast: false, eligible: false, ...LONG_LEASE, ...options }, start)
  );
  const [leader, ...others] = members;
  const hasSuccessor = () => others.some((member) => member.last("elected"));
  try {
    await electFirst(members);
    assert.ok(!hasSuccessor(), "the first member should lead until it ends");
    leader.ask(`die ${way}`);
    await until(hasSuccessor, "another to lead");
    assert.deepEqual(await leader.exited, { code: ENDINGS[way].code, signal: null });
    assert.match(leader.stderr, ENDINGS[way].says);
  } catch (cause) {
    throw new Error(`${cause.message}; the members said:\n${members.map(({ stderr }) => stderr).join("\n")}`, {
      cause,
    });
  } finally {
    for (const { child } of members) child.kill("SIGKILL");
    await Promise.all(members.map(({ exited }) => exited));
  }
}

/** Declares the tests of hand-overs for one runtime. `start` holds the launch options of `MemberProcess`. */
export function describeEndings(name, start) {
  for (const isolation of ["worker", "none"]) {
    describe(`endings in ${name}, isolation ${isolation}`, () => {
      for (const way of Object.keys(ENDINGS)) {
        it(`${way} hands over, and keeps its exit status`, () => assertHandsOver(way, { isolation }, start));
      }
    });
  }
}

async function runScript(name, words, { program = process.execPath, args = [], env }) {
  const script = fileURLToPath(new URL(name, import.meta.url));
  const options = { env: { ...process.env, ...env }, timeout: 90_000, killSignal: "SIGKILL" };
  const [error, , stderr] = await new Promise((resolve) =>
    execFile(program, [...args, script, ...words], options, (...result) => resolve(result))
  );
  return { status: error?.code ?? error?.signal, stderr };
}

/** Runs `exiting.mjs`. Returns how it has ended, and the last records of its voters and its job. */
async function endDuringJob(way, start) {
  const directory = mkdtempSync(join(tmpdir(), "democracy_exit_"));
  const ending = await runScript("./exiting.mjs", [directory, way], start);
  const records = readdirSync(directory, { recursive: true }).filter((name) => /record\.\d+$/.test(name))
    .sort((a, b) => b.split(".").at(-1) - a.split(".").at(-1))
    .map((name) => JSON.parse(readFileSync(join(directory, name), "utf8")));
  rmSync(directory, { recursive: true });
  const [{ ended }, job] = ["sets", "last"].map((field) => records.find((record) => field in record));
  return { ...ending, ends: ended.length, job };
}

function testFrameworkEndings(start) {
  it("an exit after a signal records the end and spares the run's attempt, unlike other exits", async () => {
    const ways = ["signal", "no signal", "no hand-over"];
    const all = await Promise.all(ways.map((way) => endDuringJob(way, start)));
    assert.deepEqual(
      all.map(({ status, ends, job, stderr }) => [status, ends, job.used ?? 1, /SIG_HANDLE/.test(stderr)]),
      [[7, 1, 0, false], [7, 0, 1, false], [7, 0, 1, true]],
    );
    const [{ job: { last, lease }, stderr }] = all;
    assert.doesNotMatch(stderr, /exits before/);
    assert.equal(last.outcome, "running");
    assert.ok((lease.leaderWaits ?? lease.duration) >= 10_000, "a successor should wait for the run's whole lease");
  });

  it("a run that finishes just before such an exit gets its outcome written", async () => {
    const { status, ends, job } = await endDuringJob("finish", start);
    assert.deepEqual([status, ends, job.last.outcome], [7, 1, "succeeded"]);
  });

  it("a listener that raises its signal again ends the process, once the member has closed", async () => {
    const { status, ends } = await endDuringJob("raise again", start);
    assert.ok([143, "SIGTERM"].includes(status), String(status));
    assert.equal(ends, 1);
  });
}

/** Declares the tests of signals and of closing, each with a lone member. `start` is as in `describeEndings`. */
export function describeSignals(name, start) {
  describe(`signals in ${name}`, () => {
    const member = async (options, launch = start) => {
      const process = new MemberProcess(
        { source: "127.0.0.1:0", peers: [], broadcast: false, ...STEADY, ...options },
        launch,
      );
      await until(() => process.last("elected"), "it to lead");
      return process;
    };

    for (const signal of ["SIGTERM", "SIGINT"]) {
      it(`${signal} closes the member, and then ends the process`, async () => {
        const alone = await member({ signals: ["SIGTERM", "SIGINT"] });
        alone.child.kill(signal);
        const exits = name === "Deno" && signal === "SIGTERM";
        assert.deepEqual(await alone.exited, exits ? { code: 143, signal: null } : { code: null, signal });
        assert.equal(alone.last("resigned")?.reason, "closed");
        assert.equal(alone.stderr, "");
      });
    }

    for (const method of ["once", "prependOnceListener"]) {
      it(`a signal lets the work end first, and leaves the exit to a listener of process.${method}`, async () => {
        const alone = await member({ signals: ["SIGTERM"], patience: 300_000 });
        alone.ask(`drain ${method}`);
        await until(() => alone.last("working"), "it to work");
        alone.child.kill("SIGTERM");
        assert.deepEqual(await alone.exited, { code: 3, signal: null });
        assert.equal(alone.last("drained")?.resigned, false);
      });
    }

    it("Ctrl-C again ends the wait for work that is stuck, also beside signal-exit", async () => {
      const alone = await member({ signals: ["SIGINT"], patience: 300_000 });
      alone.ask("stick");
      await until(() => alone.last("working"), "it to work");
      const again = setInterval(() => alone.child.kill("SIGINT"), 400);
      await until(() => alone.child.signalCode ?? alone.child.exitCode, "it to end").finally(() =>
        clearInterval(again)
      );
      assert.equal(alone.last("resigned")?.reason, "closed");
    });

    testFrameworkEndings(start);

    it("work that closes its member does not wait for itself", async () => {
      const alone = await member({ patience: 300_000 });
      alone.ask("close from work");
      await until(() => alone.child.exitCode !== null, "it to end");
      assert.equal(alone.child.exitCode, 4);
    });

    it("a signal also ends the process as PID 1", { skip: spaceless() }, async () => {
      const { program = process.execPath, args = [], env } = start;
      const alone = await member({ signals: ["SIGTERM"] }, {
        program: "unshare",
        args: ["--pid", "--fork", "--kill-child", program, ...args],
        env,
      });
      const [child] = spawnSync("pgrep", ["-P", String(alone.child.pid)]).stdout.toString().split("\n");
      process.kill(Number(child), "SIGTERM");
      assert.deepEqual(await alone.exited, { code: 143, signal: null });
      assert.equal(alone.last("resigned")?.reason, "closed");
    });
  });
}

/** Returns the reason why a program cannot run as PID 1 here, or false if it can. */
function spaceless() {
  const { status } = spawnSync("unshare", ["--pid", "--fork", "true"]);
  return status === 0 ? false : "this machine cannot create PID namespaces";
}
