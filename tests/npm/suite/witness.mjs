/** `--witness` in the installed command, with each driver and without any. */

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

/** For each store, the `url` of a running server, or the reason to `skip`. */
const STORES = JSON.parse(readFileSync(new URL("./stores.json", import.meta.url), "utf8"));

/** Runs the program installed in the given subdirectory. */
function run(folder, ...args) {
  const program = fileURLToPath(new URL(`./${folder}/node_modules/.bin/democracy`, import.meta.url));
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...args], { timeout: 60_000 }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : error.code, stdout, stderr });
    });
  });
}

/** Runs a command as the leader, and checks that the member's end was recorded before its client closed. */
async function assertLeads(folder, witness) {
  const flags = ["--source", "127.0.0.1:0", "--patient", "false"];
  const ran = await run(folder, "exec", ...witness, ...flags, "--", "sh", "-c", "exit 7");
  assert.equal(ran.code, 7, ran.stderr);
  const { code, stdout, stderr } = await run(folder, "status", ...witness, "--json");
  assert.equal(code, 0, stderr);
  assert.deepEqual(JSON.parse(stdout).voters.map(({ ended }) => ended), [true]);
}

test("local: needs no driver", async () => {
  const directory = mkdtempSync(join(tmpdir(), "democracy_local_"));
  try {
    await assertLeads(".", ["--witness", "local:billing", "--witness-directory", directory]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

for (const [kind, { url, skip = false }] of Object.entries(STORES)) {
  test(`${kind}:// works with either driver`, { skip }, async () => {
    const folders = ["with_pg", "with_postgres"];
    await Promise.all(folders.map((folder) => assertLeads(folder, ["--witness", url, "--cluster", randomUUID()])));
  });
}

for (const [kind, driver] of [["postgres", "pg"], ["redis", "ioredis"]]) {
  test(`a missing ${driver} is reported with the command that installs it`, async () => {
    const { code, stderr } = await run(".", "join", "--witness", `${kind}://app:hunter2@127.0.0.1:1`, "--cluster", "a");
    assert.equal(code, 2, stderr);
    assert.match(stderr, new RegExp(`^ +npm install ${driver}$`, "m"));
    assert.doesNotMatch(stderr, /hunter2/);
  });
}
