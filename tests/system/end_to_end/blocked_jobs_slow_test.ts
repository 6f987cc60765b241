/** A job whose work blocks the main thread, as `execSync` does, beside a process that would take it over. */

import { assertEquals } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { runOnce } from "../../../src/jobs/mod.ts";
import { local } from "../../../src/witness/mod.ts";
import { block, BLOCKED } from "../../../support/harness/blocked.ts";
import { Command } from "../../../support/harness/command.ts";
import { quiet } from "../../../support/harness/members.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";

const OPTIONS = { ...BLOCKED, stallTimeout: BLOCKED.timeout, cluster: "billing", logger: quiet, broadcast: false };
/** Longer than a lease in the job's record, and the time that a rival needs to start and to take over. */
const LONG_BLOCK = 22_000;

function stage(options = {}, wrap = (witness) => witness) {
  const stack = new AsyncDisposableStack();
  const directory = stack.adopt(Deno.makeTempDirSync(), (path) => Deno.remove(path, { recursive: true }));
  const witness = wrap(local("billing", { directory }).witness);
  const member = stack.use(new Democracy({ ...OPTIONS, witness, ...options }));
  const flags = ["--witness=local:billing", `--witness-directory=${directory}`, "--timeout=3s", "--outage=9s"];
  const command = ["exec", ...flags, "--job=migration", "--", "touch", `${directory}/rival`];
  return Object.assign(stack, {
    member,
    startRival: () => stack.adopt(new Command(command), (rival) => rival.kill()),
    hasRivalRun: () => [...Deno.readDirSync(directory)].some(({ name }) => name === "rival"),
  });
}

Deno.test("a blocked run keeps its job, while the member's other lead moves", async () => {
  await using scene = stage();
  const { member } = scene;
  await until("it leads", () => member.isLeader());
  const seen = [];
  await runOnce(member, "migration", async ({ signal, remaining }) => {
    scene.startRival();
    await until("the rival waits", () => member.quorum().reachable === 2);
    block(3 * OPTIONS.stallTimeout);
    seen.push(member.isLeader(), remaining() > 0);
    await sleep(OPTIONS.timeout);
    seen.push(signal.aborted);
  });
  assertEquals([seen, scene.hasRivalRun()], [[false, true, false], false]);
});

Deno.test("a blocked run keeps its job although its lead ends, because the other voters are paused", async () => {
  await using scene = stage();
  const { member } = scene;
  await until("it leads", () => member.isLeader());
  const seen = [];
  await runOnce(member, "migration", async ({ signal, token }) => {
    const rivals = [scene.startRival(), scene.startRival()];
    await until("the rivals vote", () => member.quorum().reachable === 3);
    block(2 * OPTIONS.stallTimeout);
    for (const rival of rivals) rival.signal("SIGSTOP");
    block(2 * OPTIONS.timeout);
    for (const rival of rivals) rival.signal("SIGCONT");
    block(3 * OPTIONS.timeout);
    await sleep(OPTIONS.timeout);
    seen.push(signal.aborted, member.elections()["job:migration"]?.token === token);
  });
  assertEquals([seen, scene.hasRivalRun()], [[false, false], false]);
});

Deno.test("a blocked run loses its job at its time limit", async () => {
  await using scene = stage();
  const { member } = scene;
  await until("it leads", () => member.isLeader());
  let wasReplaced;
  await runOnce(member, "migration", async () => {
    scene.startRival();
    await until("the rival waits", () => member.quorum().reachable === 2);
    for (let waited = 0; waited < 60_000 && !scene.hasRivalRun(); waited += 100) block(100);
    wasReplaced = scene.hasRivalRun();
  }, { timeLimit: 10_000 });
  assertEquals(wasReplaced, true);
});

Deno.test("a blocked run that has begun without a leader keeps its job too", async () => {
  await using scene = stage({ patient: true });
  const seen = [];
  await runOnce(scene.member, "migration", async ({ signal }) => {
    seen.push(scene.member.elections()["job:migration"]);
    scene.startRival();
    block(LONG_BLOCK);
    await sleep(OPTIONS.timeout);
    seen.push(signal.aborted);
  });
  assertEquals([seen, scene.hasRivalRun()], [[null, false], false]);
});

Deno.test("a lone member that cannot reach its witness during a block goes on with its run", async () => {
  await using scene = stage({}, (inner) => ({ read: inner.read, swap: inner.swap }));
  const { member } = scene;
  await until("it leads", () => member.isLeader());
  const seen = [];
  await runOnce(member, "migration", async ({ signal, remaining }) => {
    block(BLOCKED.outage);
    await sleep(2 * OPTIONS.timeout);
    seen.push(signal.aborted, remaining() > 0);
  });
  assertEquals(seen, [false, true]);
});
