import { assertEquals } from "@std/assert";
import { launcherOf } from "../../src/host/process/process_one.ts";

/** This process is a grandchild of pid 1, unless `files` says otherwise. */
function launcher(command: readonly string[], files: Readonly<Record<string, string>> = {}): string | undefined {
  const all: Record<string, string> = {
    "1/cmdline": `${command.join("\0")}\0`,
    "1/status": "SigIgn:\t0000000000004000\nSigCgt:\t0000000000010002\n",
    "1/stat": "1 (sh) S 0 1 1",
    "7/stat": "7 (a) S 9 (b) S 1 1 1",
    "self/stat": "8 (node) R 7 1 1",
    ...files,
  };
  return launcherOf((path) => all[path] ?? "");
}

Deno.test("pid 1: shells with a command and package managers are named", () => {
  const cases: [string[], string | undefined][] = [
    [["/bin/sh", "-c", "node app.js"], "sh"],
    [["/bin/bash", "-e", "/entrypoint.sh"], "bash"],
    [["npm start", "", ""], "npm"],
    [["node", "/usr/local/bin/npx", "tsx", "app.ts"], "npx"],
    [["/usr/local/bin/node", "/opt/yarn-v1.22.22/bin/yarn.js", "start"], "yarn"],
    [["node", "--no-warnings", "/app/.yarn/releases/yarn-4.5.0.cjs", "start"], "yarn"],
    [["pnpm", "start"], "pnpm"],
    [["bash"], undefined],
    [["/bin/bash", "-il"], undefined],
    [["/sbin/tini", "--", "sh", "-c", "node app.js"], undefined],
    [["/sbin/init"], undefined],
    [["node", "primary.js", "npm"], undefined],
    [[], undefined],
  ];
  assertEquals(cases.map(([command]) => [command, launcher(command)]), cases);
});

Deno.test("pid 1: a trap, docker exec, a terminal's job and pid 1 itself get no warning", () => {
  const others: Record<string, string>[] = [
    { "1/status": "SigCgt:\t0000000000014002\n" },
    { "7/stat": "7 (bash) S 0 1 1" },
    { "self/stat": "8 (node) R 7 8 1" },
    { "self/stat": "8 (node) R 1 7 7" },
    { "self/stat": "1 (sh) R 0 1 1" },
    { "7/stat": "" },
    { "7/stat": "7 (sh) S 7 1 1" },
  ];
  for (const files of others) assertEquals(launcher(["sh", "-c", "app"], files), undefined, JSON.stringify(files));
});

Deno.test("pid 1: a trap on EXIT makes bash catch SIGTERM, but not pass it on", () => {
  assertEquals(launcher(["bash", "/entrypoint.sh"], { "1/status": "SigCgt:\t000000004b817efb\n" }), "bash");
});
