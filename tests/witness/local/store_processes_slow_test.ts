/** The proofs of Postgres and Redis among real processes and mounts. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { existsSync } from "node:fs";
import { capture } from "../../../support/base/process.ts";
import { missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { BRISK } from "./member_scenes.ts";
import { DENO, install, LocalProcesses, NODE } from "./local_processes.ts";

const installed = await install("pg");
const NAME = "a".repeat(16);
const STORE = { isStore: true, name: NAME };

function testUnless(why: string | undefined, name: string, fn: () => Promise<void>): void {
  why ??= Deno.build.os === "linux" ? undefined : "only Linux has these proofs";
  Deno.test({ name: why === undefined ? name : `${name} (skipped: ${why})`, ignore: why !== undefined, fn });
}

testUnless(await missingServer("postgres"), "Postgres: nobody waits for an outage after a crash", async () => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await using stage = new LocalProcesses(installed, BRISK);
  const { url } = server;
  let token = 0;
  for (const signal of ["SIGKILL", "SIGUSR2", "SIGHUP"] as const) {
    const { ended } = stage.start(NODE.command, "member.mjs", { url, crashes: true });
    const leader = await stage.leader(token);
    token = leader.token;
    Deno.kill(leader.pid, signal);
    await ended;
  }
  const former = stage.all("ready");
  for (let index = 0; index < 3; index++) stage.start(NODE.command, "member.mjs", { url });
  const members = await stage.settled(3, former);
  const leader = await stage.leader(token);
  for (const { pid } of [leader, members.find(({ run }) => run !== leader.run)!]) Deno.kill(pid, "SIGKILL");
  await stage.leader(leader.token);
  stage.assertSafe();
});

const MOUNTING =
  'mkdir "$0/l" "$0/u" "$0/w" && mount -t overlay -o "lowerdir=$0/l,upperdir=$0/u,workdir=$0/w" o "$0/l"';
const mayMount = Deno.build.os === "linux" &&
  (await capture("unshare", ["--mount", "sh", "-c", MOUNTING, installed])).ok;

testUnless(
  mayMount ? undefined : "this user cannot mount",
  "only the very socket counts, through any mount",
  async () => {
    await using stage = new LocalProcesses(installed);
    stage.start(["unshare", "--mount", ...NODE.command], "mounts.mjs");
    assertEquals(JSON.parse((await stage.event("status")).message), {
      secondOverlay: false,
      beneathOverlay: false,
      sameDevice: true,
      formerDeviceReused: true,
      unlistedFileSystem: false,
      sharedWhileRunning: false,
      sharedAfterKill: true,
      restoredMachine: false,
    });
  },
);

testUnless(undefined, "without the option, a permission or a home, a store leaves nothing and is silent", async () => {
  await using stage = new LocalProcesses(installed);
  const starts: [readonly string[], object][] = [
    [NODE.command, { proofs: false }],
    [DENO.command, {}],
    [["env", `HOME=${stage.directory}`, ...NODE.command], { directory: undefined }],
  ];
  const foreignHome = `${stage.home}/foreign`;
  Deno.mkdirSync(foreignHome);
  if (Deno.uid() === 0) {
    Deno.chownSync(foreignHome, 12345, null);
    starts.push([["env", `HOME=${foreignHome}`, ...NODE.command], { directory: undefined }]);
  }
  for (const [command, settings] of starts) stage.start(command, "attached.mjs", { ...STORE, ...settings });
  await stage.until("all have started", () => stage.all("ready").length === starts.length);
  // The program has only a stand-in for a pool.
  const warnings = stage.all("warning").filter(({ message }) => !message.includes("cannot copy this kind of pool"));
  assertEquals([existsSync(stage.directory), warnings, stage.all("ends")], [false, [], []]);
  assertEquals([...Deno.readDirSync(foreignHome)], []);
});

testUnless(undefined, "a directory that hangs does not hold up a store's member", async () => {
  await using stage = new LocalProcesses(installed);
  stage.start(NODE.command, "hung.mjs", STORE);
  await stage.event("ready");
  assertEquals(stage.all("ends"), []);
});

testUnless(undefined, "in a container, a store's end counts as provable once it has restarted in place", async () => {
  await using stage = new LocalProcesses(installed);
  const contained = ["env", `HOME=${stage.home}`, "container=lxc", ...NODE.command];
  for (const name of ["0", "1"].map((digit) => digit.repeat(16))) {
    const started = stage.start(contained, "attached.mjs", { ...STORE, name, directory: undefined });
    await stage.event("ends", (event) => event.name === name);
    if (name.startsWith("1")) await stage.event("provable");
    await stage.event("ready", (event) => event.name === name);
    started.kill();
    await started.ended;
  }
  assertEquals(stage.all("provable").map(({ name }) => name), ["1".repeat(16)]);
  assert(existsSync(`${stage.home}/.local/state/democracy/stores`));
});

const CONTAINER = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"];
const mayContain = Deno.build.os === "linux" && (await capture("unshare", [...CONTAINER.slice(1), "true"])).ok;

testUnless(
  mayContain ? undefined : "this user cannot create namespaces",
  "a shell as pid 1 gets a warning",
  async () => {
    await using stage = new LocalProcesses(installed, BRISK);
    const scripts = { waits: 'node "$0"; true', execs: 'exec node "$0"', traps: 'trap : TERM; node "$0"; true' };
    const start = (name: string, script: string, settings: object = {}): unknown =>
      stage.start([...CONTAINER, "sh", "-c", script], "member.mjs", { name, ...settings });
    for (const [name, script] of Object.entries(scripts)) start(name, script, { isTwo: true });
    start("deaf", scripts.waits, { options: { ...BRISK, signals: [] } });
    await stage.until("all have started", () => stage.all("ready").length === 4);
    const warnings = stage.all("warning").filter(({ message }) => message.includes("pid 1"));
    assertEquals(warnings.map(({ name }) => name), ["waits"]);
    assertMatch(warnings[0]!.message, /started by sh, .*SIGTERM.*CMD \["node", "app\.js"\]/u);
  },
);
