/**
 * What proves an end and what does not, in every runtime.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { capture } from "../../../support/base/process.ts";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { socketName } from "../../../src/witness/proofs/entries.ts";
import { probe } from "../../../src/witness/proofs/sockets.ts";
import { LocalProcesses, type Logged, type Runner } from "./local_processes.ts";

const [FIRST, SECOND, THIRD] = ["a", "b", "c"].map((digit) => digit.repeat(16)) as [string, string, string];
const NOTHING = { ended: [], gone: [], isAlone: false };

type Scene = (installed: string, runner: Runner) => Promise<void>;

function attached(
  stage: LocalProcesses,
  command: readonly string[],
  name: string,
  settings: object = {},
): Promise<Logged> {
  stage.start(command, "attached.mjs", { name, ...settings });
  return stage.event("ready", (event) => event.name === name);
}

function endsAt(stage: LocalProcesses, place: string): unknown[] {
  return stage.all("ends").filter(({ name }) => name === place).map(({ ends }) => ends);
}

/** Asserts that the second has had no proof about the first, until `kill` gives one. */
async function assertProvedOnlyBy(stage: LocalProcesses, kill: () => void, kind = "gone"): Promise<void> {
  assertEquals(endsAt(stage, SECOND), [NOTHING]);
  kill();
  await stage.until("the end is proved", () => endsAt(stage, SECOND).length > 1);
  assertEquals(endsAt(stage, SECOND), [NOTHING, { ...NOTHING, [kind]: [FIRST] }]);
}

/** The scenes by name. */
const PROOF_SCENES: Readonly<Record<string, Scene>> = {
  async "a stopped process with a full backlog has not ended"(installed, { command }) {
    await using stage = new LocalProcesses(installed);
    const { pid } = await attached(stage, command, FIRST);
    Deno.kill(pid, "SIGSTOP");
    const { path } = new Folder(stage.directory, "test");
    for (let count = 0; await probe(path, socketName(FIRST)) === "accepted"; count++) {
      if (count > 10_000) throw new Error("The backlog should have filled");
    }
    await attached(stage, command, SECOND);
    await assertProvedOnlyBy(stage, () => Deno.kill(pid, "SIGKILL"));
  },

  async "a process without free descriptors has not ended"(installed, { command }) {
    await using stage = new LocalProcesses(installed);
    const { pid } = await attached(stage, ["sh", "-c", 'ulimit -n 256 && exec "$@"', "sh", ...command], FIRST);
    await attached(stage, command, THIRD);
    Deno.kill(pid, "SIGUSR2");
    await stage.event("exhausting");
    await attached(stage, command, SECOND);
    Deno.kill(pid, "SIGUSR2");
    await stage.event("freed");
    await assertProvedOnlyBy(stage, () => Deno.kill(pid, "SIGKILL"));
  },

  async "a member in a worker thread is outlived"(installed, { name, command }) {
    for (const thread of name === "Node" ? ["node"] : ["node", "web"]) {
      await using stage = new LocalProcesses(installed);
      const { pid } = await attached(stage, command, FIRST, { thread });
      await attached(stage, command, SECOND);
      await assertProvedOnlyBy(stage, () => Deno.kill(pid, "SIGKILL"), "ended");
    }
  },

  async "a directory that is too long for a socket's address gives proofs too"(installed, { command }) {
    await using stage = new LocalProcesses(installed);
    const directory = `${stage.directory}/${"long".repeat(50)}`;
    const { pid } = await attached(stage, command, FIRST, { directory });
    await attached(stage, command, SECOND, { directory });
    await assertProvedOnlyBy(stage, () => Deno.kill(pid, "SIGKILL"));
  },
};

const UNSHARE = ["--pid", "--net", "--fork", "--kill-child"];

/** Registers the proof scenes as tests. */
export async function testProofs(installed: string, runner: Runner): Promise<void> {
  for (const [name, scene] of Object.entries(PROOF_SCENES)) {
    Deno.test(`${runner.name}: ${name}`, () => scene(installed, runner));
  }
  const { ok } = await capture("unshare", [...UNSHARE, "true"]);
  const skipped = ok ? "" : " (skipped: this user cannot create namespaces)";
  const name = `${runner.name}: a process in other pid and network namespaces ends only when it is killed${skipped}`;
  Deno.test(name, { ignore: !ok }, async () => {
    await using stage = new LocalProcesses(installed);
    const apart = ["unshare", ...UNSHARE, ...runner.command];
    const first = stage.start(apart, "attached.mjs", { name: FIRST });
    const { pid } = await stage.event("ready");
    assertEquals((await attached(stage, apart, SECOND)).pid, pid, "both should have the same pid");
    await assertProvedOnlyBy(stage, () => first.kill());
  });
}
