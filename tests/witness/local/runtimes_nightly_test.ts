/** The remaining scenes of `local()` in Deno and Bun, and older versions of Deno. */

import { assertEquals } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { capture } from "../../../scripts/base/process.ts";
import {
  assertNoWait,
  BRISK,
  isInEveryRuntime,
  killLeader,
  PM2_PACKAGE,
  pm2Scene,
  testMembers,
} from "./member_scenes.ts";
import { DENO, install, type Runner } from "./stage.ts";

const installed = await install(PM2_PACKAGE);
const bun = await fetchRuntime("Bun", "1", OUTPUT);
const runners: Runner[] = [DENO, { name: "Bun", command: [bun.program] }];

for (const runner of runners) testMembers(installed, runner, (name) => !isInEveryRuntime(name));

Deno.test("Deno and Bun: nobody waits for the lease of a killed leader", () => assertNoWait(installed, ...runners));

for (const [version, ...flags] of [["2.1", "--unstable-broadcast-channel"], ["2.6.0"]]) {
  const old = await fetchRuntime("Deno", version, OUTPUT);
  Deno.test(
    `members in Deno ${version} elect, and replace a killed leader`,
    async () => {
      await killLeader(
        installed,
        { name: "Deno", command: [old.program, ...DENO.command.slice(1), ...flags] },
        3,
        BRISK,
      );
    },
  );

  Deno.test(`in Deno ${version}, the BroadcastChannel hears that a lone leader has closed`, async () => {
    const args = [...DENO.command.slice(1), ...flags, "last_post.mjs"];
    const { stdout, stderr } = await capture(old.program, args, { cwd: installed, timeout: 60_000 });
    assertEquals(stdout, "closed\n", stderr);
  });
}

Deno.test("Bun: PM2 starts, reloads, scales and kills members", () => pm2Scene(installed, bun.program));
