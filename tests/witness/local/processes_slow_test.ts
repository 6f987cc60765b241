/** `local()` among real processes. The tests named `runtimes` play each scene in Deno and Bun. */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { local } from "../../../src/witness/local.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { BRISK, testMembers } from "./member_scenes.ts";
import { testProofs } from "./proof_scenes.ts";
import { DENO, install, LocalProcesses, NODE } from "./local_processes.ts";

const installed = await install();

testMembers(installed, NODE, (name) => IS_FULL_RUN || !name.includes("survivor of three"));
await testProofs(installed, NODE);

Deno.test("Deno: one thread of deno serve --parallel leads, also after the process is killed", async () => {
  await using stage = new LocalProcesses(installed, BRISK);
  const serve = [...DENO.command.with(1, "serve"), "--parallel", "--host=127.0.0.1", "--port=0"];
  const first = stage.start(["env", "DENO_JOBS=3", ...serve], "serve.mjs");
  const former = await stage.settled(3);
  const { token } = await stage.leader();
  first.kill();
  stage.start(["env", "DENO_JOBS=3", ...serve], "serve.mjs");
  await stage.settled(3, former);
  await stage.leader(token);
  stage.assertSafe();
});

Deno.test("Deno: a missing permission is named, or costs only the proofs", async () => {
  await using stage = new LocalProcesses(installed, BRISK);
  const withSys = (flag: string): string[] => DENO.command.map((each) => each.startsWith("-S=") ? flag : each);
  stage.start(withSys("-S=hostname"), "member.mjs");
  assertStringIncludes((await stage.event("failed")).message, "PermissionError: local() needs");
  stage.start(withSys("-S=uid"), "member.mjs");
  await stage.leader();
  await stage.event("warning", ({ message }) => message.includes("Deno needs --allow-sys=hostname"));
});

Deno.test("the default directory is in the home, and only it gets a warning in a container", async () => {
  await using stage = new LocalProcesses(installed, BRISK);
  const contained = ["env", `HOME=${stage.home}`, `XDG_STATE_HOME=${stage.home}/xdg`, "container=lxc", "node"];
  stage.start(contained, "member.mjs", { name: "default", directory: undefined });
  stage.start(contained, "member.mjs", { name: "given", directory: "~/.local/state/democracy" });
  await stage.settled(2);
  assertEquals(stage.all("warning").map(({ name }) => name), ["default"]);
  assertStringIncludes(stage.all("warning")[0]!.message, "runs in a container");
  assert(await new Folder(`${stage.home}/.local/state/democracy`, "test").exists());
});

Deno.test("a member is not alone if another registers while it probes", async () => {
  await using stage = new LocalProcesses(installed);
  stage.start(NODE.command, "overtaken.mjs", { name: "a".repeat(16) });
  assertEquals((await stage.event("ends")).ends, { ended: [], gone: [], isAlone: false });
});

Deno.test("a call that is paused at any step blocks nobody, and is not fooled by pruned versions", async () => {
  await using stage = new LocalProcesses(installed);
  const { success } = await stage.start(NODE.command, "pauses.mjs").ended;
  const { message } = await stage.event("ready");
  assertEquals([success, message], [true, "link open readFile readdir stat unlink writeFile"]);
});

Deno.test("processes that are stopped and killed while they count store no number twice", async () => {
  await using stage = new LocalProcesses(installed);
  const counters = [NODE, DENO, NODE].map(({ command }) => stage.start(command, "counter.mjs"));
  const pids = (): number[] => [...new Set(stage.all("stored").map(({ pid }) => pid))];
  const progress = (): Promise<boolean> => {
    const { length } = stage.all("stored");
    return stage.until("the others go on", () => stage.all("stored").length > length + 4);
  };
  await stage.until("all count", () => pids().length === counters.length);
  for (let round = 0; round < 15; round++) {
    const pid = pids()[round % counters.length]!;
    Deno.kill(pid, "SIGSTOP");
    await progress();
    Deno.kill(pid, "SIGCONT");
  }
  for (const counter of counters) counter.kill();
  await Promise.all(counters.map(({ ended }) => ended));

  const numbers = stage.all("stored").map(({ token }) => token);
  assertEquals(new Set(numbers).size, numbers.length);
  const { witness } = local("test", { directory: stage.directory });
  const { signal } = new AbortController();
  const text = await witness.read("test", signal);
  // Each counter may have been killed between its last swap and the log.
  assert(Number(text) >= numbers.length && Number(text) <= numbers.length + counters.length);
  assert(await witness.swap("test", text, "last", signal));
  const names = [...Deno.readDirSync(new Folder(stage.directory, "test").path)].map(({ name }) => name);
  assertEquals(names.sort(), ["pruned", `record.${Number(text) + 1}`]);
});
