/** The packed command in each runtime, with readers that are slow, stalled or gone, and on a full disk. */

import { assert, assertEquals, assertGreaterOrEqual, assertMatch } from "@std/assert";
import { OUTPUT } from "../../scripts/build_npm.ts";
import { fetchRuntime } from "../../support/base/runtimes.ts";
import { installByDeno } from "../package/npm/project.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { Child } from "../../support/harness/child.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { recordReleases } from "./releases.ts";

const RUNTIMES = {
  Node: "node",
  Deno: `${Deno.execPath()} run --quiet -A`,
  Bun: (await fetchRuntime("Bun", "1", OUTPUT)).program,
};
const ALONE = "--source=127.0.0.1:0 --peers= --interval=100ms --timeout=20s --quarantine=until-idle";
const STORE = "--witness local:shop --witness-directory store";
const SIDECAR = `sidecar ${ALONE} --http 127.0.0.1:0`;
/** Fills a pipe of Linux, so that even a short text must wait for the reader. */
const FILL = "head -c 65536 /dev/zero";
const LATE_READER = "(sleep 2; tail -c +65537)";
const NO_SPACE = /^democracy: Cannot write to stdout: .*no space left/imu;

/** Starts a script in which `$CLI` is the command. */
function start(cwd, CLI, script) {
  return new Child(["bash", "-o", "pipefail", "-c", script], { cwd, env: { CLI, NO_COLOR: "1" }, stdin: "null" });
}

async function run(cwd, cli, script) {
  const child = start(cwd, cli, script);
  const { code } = await child.overWithin(60_000);
  return { code, stdout: child.stdout, stderr: child.stderr };
}

async function deliversResults(shell) {
  const commands = [`jobs ${STORE} --json`, "--version", "sidecar --help", "jobs nonsense 2>&1"];
  await Promise.all(commands.map(async (command, index) => {
    const whole = await shell(`{ $CLI ${command}; } > out${index}; code=$?; cat out${index}; exit $code`);
    assert(whole.stdout.length > (index === 0 ? 65536 : 0), command);
    assertEquals(await shell(`{ ${FILL}; $CLI ${command}; } | ${LATE_READER}`), whole, command);
  }));
}

async function failsOnFullDisk(shell) {
  for (const command of [`jobs ${STORE}`, "--help", `join ${ALONE}`, SIDECAR]) {
    const { code, stderr } = await shell(`$CLI ${command} > /dev/full`);
    assertEquals(code, 74, command);
    assertMatch(stderr, NO_SPACE);
  }
  assertEquals((await shell(`$CLI jobs ${STORE} > /dev/full 2>&1`)).code, 74);
  // As a disk that fills up, this limit lets the first part of a write through.
  const cut = await shell(`trap "" XFSZ; ulimit -f 32; $CLI jobs ${STORE} --json > cut`);
  assertEquals(cut.code, 74, cut.stderr);
}

async function ignoresClosedPipe(shell) {
  for (const command of [`jobs ${STORE}`, "--help", `join ${ALONE}`]) {
    const result = await shell(`exec 3> >(true); wait $!; $CLI ${command} >&3`);
    assertEquals([result.code, /stdout|EPIPE/u.test(result.stderr)], [0, false], `${command}: ${result.stderr}`);
  }
}

async function execKeepsCommand(shell) {
  const exec = `$CLI exec ${ALONE} --http 127.0.0.1:0 -- sh -c "exit 7"`;
  assertEquals((await shell(`${exec} > /dev/full 2>&1`)).code, 7);
  assertEquals((await shell(`exec 3> >(true); wait $!; ${exec} >&3 2>&1`)).code, 7);
}

/** Waits until the sidecar leads, and returns its URL and a function that fetches its state. */
async function leading(sidecar) {
  await until("the sidecar serves", () => /serving \S+\n/u.test(sidecar.stderr), 60_000);
  const url = /serving (\S+)/u.exec(sidecar.stderr)[1];
  const state = async () => await (await fetch(`${url}/state`, { signal: AbortSignal.timeout(60_000) })).json();
  for (let polls = 0; !(await state()).leading; polls++) {
    assert(polls < 1200, "the sidecar should lead");
    await sleep(50);
  }
  return { url, state };
}

async function exitsDespiteStalledReader(cwd, cli) {
  await using sidecar = start(
    cwd,
    cli,
    `rm -f fifo; mkfifo fifo; exec 1<> fifo; ${FILL}; exec $CLI ${SIDECAR} --patience 10ms`,
  );
  await leading(sidecar);
  sidecar.signal("SIGINT");
  assertEquals((await sidecar.overWithin(60_000)).code, 0);
}

async function listsEveryJob(shell, names) {
  for (const command of ["jobs", "jobs --json", "status", "status --json"]) {
    const { stdout } = await shell(`$CLI ${command} ${STORE} | cat`);
    assertEquals(stdout.match(/migrations-[\d.]+/gu), names, command);
  }
}

async function holdsLeadForClient(cwd, cli) {
  const member = "--witness local:pair --witness-directory pair --source 127.0.0.1:0 --timeout 4s";
  await run(cwd, cli, "mkfifo log");
  await using reader = start(cwd, cli, "exec cat log");
  await using sidecar = start(cwd, cli, `exec $CLI sidecar ${member} --http 127.0.0.1:0 > log`);
  const { url, state } = await leading(sidecar);
  const events = (await fetch(`${url}/events`)).text().catch(String);
  await reader.kill();
  // The sidecar's next line, at the latest the one about this member, finds the pipe closed.
  await using next = start(cwd, cli, `exec $CLI join ${member}`);
  let workEnds = 0;
  for (let polls = 0; polls < 1200; polls++) {
    const asked = Date.now();
    const { remaining } = await state().catch(() => ({}));
    if (!remaining) break;
    workEnds = asked + remaining;
    await sleep(50);
  }
  assertEquals((await sidecar.overWithin(60_000)).code, 0);
  assertMatch(await events, /^event: resigned$/mu);
  const elected = () => /"at":"([^"]+)","type":"elected"/u.exec(next.stdout)?.[1];
  await until("the next member leads", () => elected() !== undefined, 60_000);
  assertGreaterOrEqual(Date.parse(elected()), workEnds);
}

Deno.test("the command's output", async (t) => {
  using folder = temporaryFolder();
  const { cwd } = folder;
  await installByDeno(cwd);
  const names = await recordReleases(`${cwd}/store`, 250);
  for (const [name, runtime] of Object.entries(RUNTIMES)) {
    const cli = `${runtime} ${Deno.realPathSync(`${cwd}/node_modules/.bin/democracy`)}`;
    const shell = (script) => run(cwd, cli, script);
    await t.step(`${name}: a slow reader gets the whole result`, () => deliversResults(shell));
    await t.step(`${name}: a full disk is a failure`, () => failsOnFullDisk(shell));
    await t.step(`${name}: a closed pipe is no failure`, () => ignoresClosedPipe(shell));
    await t.step(`${name}: exec runs its command whatever happens to the log`, () => execKeepsCommand(shell));
    await t.step(`${name}: a stalled reader does not hold a member up`, () => exitsDespiteStalledReader(cwd, cli));
  }
  const cli = "node node_modules/.bin/democracy";
  await t.step("jobs and status list every job", () => listsEveryJob((script) => run(cwd, cli, script), names));
  await t.step("main resolves although a wrapper of stdout drops the callback", async () => {
    Deno.writeTextFileSync(
      `${cwd}/wrapped.mjs`,
      `import { main } from "@polis/democracy/cli";
      const write = process.stdout.write.bind(process.stdout);
      process.stdout.write = (text) => void write(text);
      process.exit(await main(process.argv.slice(2)));`,
    );
    const { code, stdout } = await run(
      cwd,
      "node wrapped.mjs",
      `{ ${FILL}; $CLI jobs ${STORE} --json; } | ${LATE_READER}`,
    );
    assertEquals([code, stdout.match(/migrations-[\d.]+/gu)], [0, names]);
  });
  await t.step(
    "a sidecar that loses stdout tells its clients, and waits for them",
    () => holdsLeadForClient(cwd, cli),
  );
});
