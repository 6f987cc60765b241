/** The proofs on macOS, for which a disguised Linux stands in. */

import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { mustRun } from "../../../support/base/process.ts";
import { skipIf } from "../../tools.ts";
import { end, Prover } from "./prover.ts";
import { install, LocalProcesses, NODE } from "./local_processes.ts";

Deno.test(skipIf(Deno.build.os !== "linux" && "the stand-in needs Linux", "macOS"), async (t) => {
  const installed = await install();

  await t.step("a store's proof needs the same boot, the very socket and a free pid", async () => {
    await using stage = new LocalProcesses(installed);
    const prover = new Prover(stage, NODE.command, { isStore: true, bootedAt: 1000.5 });
    const member = await prover.join();
    assert(!await prover.proves(member, { pids: "hidden" }));
    await end(member);
    const directory = `${stage.directory}-copy`;
    await mustRun("cp", ["-a", stage.directory, directory]);
    for (const doubt of [{ directory }, { isElsewhere: true }, { bootedAt: 1002.5 }, { pids: "taken" }]) {
      assert(!await prover.proves(member, doubt), JSON.stringify(doubt));
    }
    assert(await prover.proves(member, { bootedAt: 1001.5 }));
  });

  await t.step("a store leaves nothing on another kind of file system", async () => {
    await using stage = new LocalProcesses(installed);
    const settings = { isStore: true, isRemote: true, name: "a".repeat(16) };
    stage.start([...NODE.command, "--import=./disguise.mjs"], "attached.mjs", settings);
    await stage.event("ready");
    assertEquals([existsSync(stage.directory), stage.all("ends")], [false, []]);
  });

  await t.step("a terminated thread has ended, and one with a full backlog has not", async () => {
    await using stage = new LocalProcesses(installed);
    stage.start(NODE.command, "terminated.mjs", { isBacklogFull: true });
    const seenBy = async (digit: string) => (await stage.event("ends", ({ name }) => name[0] === digit)).ends.ended;
    assertEquals([await seenBy("2"), await seenBy("3")], [[], ["1".repeat(16)]]);
  });

  await t.step("local() keeps its proofs when a network renames the machine", async () => {
    await using stage = new LocalProcesses(installed);
    const prover = new Prover(stage, NODE.command, {});
    const member = await prover.join();
    await end(member);
    assert(await prover.proves(member, { hostName: "office" }));
  });
});
