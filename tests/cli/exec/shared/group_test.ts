import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { sleep } from "../../../../support/harness/waiting.ts";
import { Group, isBusyByPs } from "../../../../src/cli/exec/shared/group.ts";
import { parseStat } from "../../../../src/cli/exec/shared/proc.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { skipIf } from "../../../tools.ts";

Deno.test(
  skipIf(LACKS.processGroups, "a group is busy while a child runs, but not with only its leader and a zombie"),
  async () => {
    // `sleep` never reaps the child that it inherits.
    const script = "sleep 60 & echo $!; exec sleep 60";
    const leader = spawn("sh", ["-c", script], { detached: true, stdio: ["ignore", "pipe", "ignore"] });
    const closed = once(leader, "close");
    const group = new Group(leader.pid!);
    const answers = (): Promise<boolean[]> => Promise.all([group.isBusy(), isBusyByPs(leader.pid!)]);
    try {
      const child = Number(String(await once(leader.stdout, "data")));
      assertEquals(await answers(), [true, true]);
      process.kill(child, "SIGKILL");
      for (let tries = 0; tries < 500 && (await answers()).includes(true); tries++) await sleep(20);
      assertEquals(await answers(), [false, false]);
    } finally {
      process.kill(-leader.pid!, "SIGKILL");
      await closed;
    }
  },
);

Deno.test("a process runs until its last thread has ended, whatever its name", () => {
  const stat = (state: string, threads: number): string =>
    `9 (a) Z 1 (b) ${state} 1 7 7 0 -1 4194560 90 0 0 0 0 0 0 0 20 0 ${threads} 0 100`;
  assertEquals([stat("S", 1), stat("Z", 2), stat("Z", 1)].map((each) => parseStat(each)?.group), [7, 7, undefined]);
  assertEquals(parseStat(stat("S", 1)), { pid: 9, parent: 1, group: 7, session: 7, isExiting: false, start: 100 });
});
