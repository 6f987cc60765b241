/** The scenes of `processes_slow_test.ts` in Deno and Bun, and those that take half a minute. */

import { assertEquals, assertLess } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../scripts/npm/runtimes.ts";
import { capture } from "../../../scripts/base/process.ts";
import { BRISK, killLeader, pm2Scene, testMembers } from "./member_scenes.ts";
import { testProofs } from "./proof_scenes.ts";
import { DENO, install, NODE, type Runner } from "./stage.ts";

// In Bun, the daemon of PM2 6 can crash if an instance takes over 500 ms to listen: it reports it as online twice.
const installed = await install("pm2@^7.0.4");
const bun = await fetchRuntime("Bun", "1", OUTPUT);
const runners: Runner[] = [DENO, { name: "Bun", command: [bun.program] }];

for (const runner of runners) {
  testMembers(installed, runner);
  await testProofs(installed, runner);
}

Deno.test("nobody waits for the lease of a killed leader", async () => {
  // New members take up to two timeouts to become voters, so the lease cannot be endless here.
  const options = { ...BRISK, timeout: 10_000 };
  const gaps = [NODE, ...runners].flatMap((runner) => [2, 3].map((n) => killLeader(installed, runner, n, options)));
  await Promise.allSettled(gaps);
  assertLess(Math.max(...await Promise.all(gaps)), options.timeout / 2);
});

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

Deno.test("Node: PM2 starts, reloads, scales and kills members", () => pm2Scene(installed, "node"));

Deno.test("Bun: PM2 starts, reloads, scales and kills members", () => {
  return pm2Scene(installed, bun.program);
});
