/**
 * What members with `local()` must survive in every runtime.
 *
 * @module
 */

import { assert, assertEquals, assertLess } from "@std/assert";
import { capture } from "../../../support/base/process.ts";
import { QUICK } from "../../../support/harness/members.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { local } from "../../../src/witness/local.ts";
import { LocalProcesses, type Logged, type Runner } from "./local_processes.ts";

/** No test lasts for an outage, so only a proof can replace most voters. */
export const BRISK = { ...QUICK, outage: 600_000 };
/** No test lasts for a lease either. */
const ENDLESS = { interval: 100, timeout: 60_000, outage: 600_000 };
const PM2 = "node_modules/pm2/bin/pm2";

type Scene = (installed: string, runner: Runner) => Promise<unknown>;

async function started(stage: LocalProcesses, { command }: Runner, count: number): Promise<Logged[]> {
  for (let index = 0; index < count; index++) stage.start(command, "member.mjs");
  return await stage.settled(count);
}

/** Kills the leader of `count` voters. Returns the ms from a moment at which it led until its successor did. */
export async function killLeader(installed: string, runner: Runner, count: number, options = BRISK): Promise<number> {
  await using stage = new LocalProcesses(installed, options);
  await started(stage, runner, count);
  // Votes of the former voters count until their set is dropped.
  const { witness } = local("test", { directory: stage.directory });
  const limit = AbortSignal.timeout(60_000);
  while (JSON.parse((await witness.read("test", limit))!).sets.length > 1) await sleep(20);
  const first = await stage.leader();
  Deno.kill(first.pid, "SIGKILL");
  const next = await stage.event("leads", ({ token }) => token > first.token);
  stage.assertSafe();
  return next.at - first.since;
}

/** Asserts that nobody waits for the lease of a killed leader. It takes half a minute. */
export async function assertNoWait(installed: string, ...runners: readonly Runner[]): Promise<void> {
  // New members take up to two timeouts to become voters, so the lease cannot be endless here.
  const options = { ...BRISK, timeout: 10_000 };
  const gaps = runners.flatMap((runner) => [2, 3].map((count) => killLeader(installed, runner, count, options)));
  await Promise.allSettled(gaps);
  assertLess(Math.max(...await Promise.all(gaps)), options.timeout / 2);
}

/** The scenes by name. */
const MEMBER_SCENES: Readonly<Record<string, Scene>> = {
  "the survivor of two follows a killed leader": (installed, runner) => killLeader(installed, runner, 2),
  "a survivor of three follows a killed leader": (installed, runner) => killLeader(installed, runner, 3),

  async "after all three voters are killed, a new process leads at once"(installed, runner) {
    await using stage = new LocalProcesses(installed, BRISK);
    const members = await started(stage, runner, 3);
    const { token } = await stage.leader();
    for (const { pid } of members) Deno.kill(pid, "SIGKILL");
    await stage.until("all have ended", () => !members.some(isRunning));
    stage.start(runner.command, "member.mjs", { options: ENDLESS });
    await stage.event("leads", (event) => event.token > token && members.every(({ run }) => run !== event.run));
    stage.assertSafe();
    assertEquals(stage.all("warning"), []);
  },

  async "a stopped leader keeps its lease until it expires, and does not lead when it resumes"(installed, runner) {
    await using stage = new LocalProcesses(installed, BRISK);
    await started(stage, runner, 3);
    const first = await stage.leader();
    Deno.kill(first.pid, "SIGSTOP");
    await stage.leader(first.token);
    await stage.event("status", ({ at, members }) => at > first.at && members === 2);
    const resumedAt = Date.now();
    Deno.kill(first.pid, "SIGCONT");
    await stage.event("status", ({ run, at, members }) => run !== first.run && at > resumedAt && members === 3);
    await stage.leader(first.token);
    stage.assertSafe();
  },

  async "a process that --watch restarts leads at once"(installed, { command }) {
    await using stage = new LocalProcesses(installed, ENDLESS);
    const file = `${stage.home}/watched.mjs`;
    const save = (count: number): void => Deno.writeTextFileSync(file, `import "${installed}/member.mjs"; // ${count}`);
    save(0);
    stage.start([...command, "--watch"], file);
    let last = await stage.leader();
    for (const count of [1, 2]) {
      save(count);
      const { run } = last;
      last = await stage.leader(last.token);
      assert(last.run !== run);
    }
    stage.assertSafe();
  },

  async "workers of node:cluster elect a leader after each crash"(installed, { name, command }) {
    await using stage = new LocalProcesses(installed, BRISK);
    // Forking takes more of Deno's permissions.
    stage.start(name === "Deno" ? [Deno.execPath(), "run", "--quiet", "--no-config", "-A"] : command, "primary.mjs");
    const crashed: Logged[] = [];
    for (const count of [1, 2, 3]) {
      const members = await stage.settled(3, crashed);
      const leader = await stage.leader();
      const victims = [leader, ...members.filter(({ run }) => run !== leader.run)].slice(0, count);
      for (const { pid } of victims) Deno.kill(pid, "SIGKILL");
      crashed.push(...victims);
      await stage.leader(leader.token);
    }
    stage.assertSafe();
  },
};

/** Whether the slow tests play this scene in Deno and Bun too. The others follow at night. */
export function isInEveryRuntime(name: string): boolean {
  return /survivor of two|--watch/u.test(name);
}

/** Registers these scenes as tests. */
export function testMembers(installed: string, runner: Runner, isWanted = (_name: string) => true): void {
  for (const [name, scene] of Object.entries(MEMBER_SCENES)) {
    if (isWanted(name)) Deno.test(`${runner.name}: ${name}`, async () => void await scene(installed, runner));
  }
}

/** Starts, reloads and scales an application in PM2's cluster mode. `installed` must have the package `pm2`. */
export async function pm2Scene(installed: string, runtime: string): Promise<void> {
  // Linux shares the processors by session, and all instances are in the daemon's. Beside other tests, eight get too
  // little for brisk heartbeats.
  await using stage = new LocalProcesses(installed, { ...BRISK, interval: 500 });
  const offline = { PM2_DISCRETE_MODE: "true", PM2_DISABLE_VERSION_CHECK: "true" };
  const env = { ...stage.environment(), ...offline, PM2_HOME: `${stage.home}/pm2` };
  await Deno.mkdir(env.PM2_HOME);
  // Without this file, PM2's first run asks its makers for news.
  await Deno.writeTextFile(`${env.PM2_HOME}/touch`, "");
  const pm2 = async (...args: string[]): Promise<void> => {
    const options = { cwd: installed, env, timeout: 60_000 };
    const { ok, code, timedOut, stdout, stderr } = await capture(runtime, [PM2, ...args], options);
    assert(ok, `pm2 ${args.join(" ")} ${timedOut ? "timed out" : `ended with ${code}`}:\n${stderr}${stdout}`);
  };
  // With `--instances` alone, PM2 takes fork mode for npm's Bun, whose file is named bun.exe.
  const app = { name: "app", script: "member.mjs", cwd: installed, instances: 4, "exec_mode": "cluster" };
  await Deno.writeTextFile(`${stage.home}/apps.json`, JSON.stringify({ apps: [app] }));
  const readLog = (): Promise<string> => Deno.readTextFile(`${env.PM2_HOME}/pm2.log`).catch(String);
  try {
    await pm2("start", `${stage.home}/apps.json`);
    const first = await stage.settled(4);
    assert((await readLog()).includes("cluster mode"), "PM2 should use its cluster mode");
    const { token } = await stage.leader();
    await pm2("reload", "app");
    await stage.settled(4, first);
    await stage.leader(token);
    for (const count of [8, 1]) {
      await pm2("scale", "app", String(count));
      await stage.until(`${count} instances run`, () => stage.all("ready").filter(isRunning).length === count);
      await stage.settled(count, stage.all("ready").filter((event) => !isRunning(event)));
      await stage.leader();
    }
    await pm2("kill");
  } catch (cause) {
    killPm2(env.PM2_HOME);
    throw new Error(`${cause}\nThe end of PM2's log:\n${(await readLog()).slice(-2000)}`, { cause });
  }
  const { token } = stage.all("leads").at(-1)!;
  stage.start([runtime], "member.mjs", { options: ENDLESS });
  await stage.leader(token);
  stage.assertSafe();
}

/** Kills the daemon's process group. `pm2 kill` would miss the instances of a daemon that has crashed. */
function killPm2(home: string): void {
  try {
    const pid = Number(Deno.readTextFileSync(`${home}/pm2.pid`));
    if (pid > 1) Deno.kill(-pid, "SIGKILL");
  } catch {
    // It never started, or all have ended.
  }
}

function isRunning({ pid }: Logged): boolean {
  try {
    Deno.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
