/** A command that has left the control group of `exec`, so that systemd's signal to the whole unit misses it. */

import { existsSync, mkdtempSync, rmdirSync } from "node:fs";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { temporaryFolder } from "../repository_copy.ts";
import { skipIf } from "../tools.ts";
import { familyIn, SHOWS_GUARD } from "./guard_family.ts";
import { JobStage } from "./job_stage.ts";

/** The hierarchy of cgroup v2, or one of v1. */
const HIERARCHY = existsSync("/sys/fs/cgroup/cgroup.controllers") ? "/sys/fs/cgroup" : "/sys/fs/cgroup/pids";

function createCgroup(): string | undefined {
  try {
    return mkdtempSync(`${HIERARCHY}/democracy_`);
  } catch {
    return undefined;
  }
}

const cgroup = createCgroup();

Deno.test(
  skipIf(cgroup === undefined && "it needs root and cgroups", "a command outside the unit is told to stop"),
  async () => {
    try {
      using folder = temporaryFolder();
      await using stage = new JobStage();
      const script = `cd "$0"; echo $$ >"$1/cgroup.procs" && ${SHOWS_GUARD} && exec sleep 600`;
      const member = stage.start("exec", "--", "sh", "-c", script, folder.cwd, cgroup!);
      const { guard, sentinel } = await familyIn(folder.cwd);
      for (const pid of [sentinel, guard, member.pid]) process.kill(pid, "SIGTERM");
      assertEquals(await stage.codes(member), [143], stage.output);
    } finally {
      rmdirSync(cgroup!);
    }
  },
);
