// Under Yarn's Plug'n'Play, the worker's file is in a zip archive, which only Yarn's own preloads can read.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFileSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, it } from "node:test";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";

// The space makes Yarn quote its preload.
const cwd = mkdtempSync(join(tmpdir(), "yarn "));
after(() => rmSync(cwd, { recursive: true }));

const SETTINGS = {
  YARN_ENABLE_NETWORK: "0",
  YARN_ENABLE_TELEMETRY: "0",
  YARN_ENABLE_IMMUTABLE_INSTALLS: "0",
  YARN_GLOBAL_FOLDER: join(cwd, "global"),
};

async function yarn(...args) {
  const program = resolve("yarn/node_modules/@yarnpkg/cli-dist/bin/yarn.js");
  const options = { cwd, env: { ...process.env, ...SETTINGS }, timeout: 120_000 };
  return (await promisify(execFile)(process.execPath, [program, ...args], options)).stdout;
}

it("Yarn's preloads reach the worker, and no others", async () => {
  for (const file of ["democracy.tgz", "local_job.mjs", "preload.cjs"]) copyFileSync(file, join(cwd, file));
  // Yarn does not read npm's settings, so it takes the dependencies from the folders that are already installed.
  const { dependencies } = JSON.parse(readFileSync("node_modules/@polis/democracy/package.json", "utf8"));
  const folders = Object.keys(dependencies).map((name) => [name, `file:${realpathSync(`node_modules/${name}`)}`]);
  const manifest = {
    type: "module",
    dependencies: { "@polis/democracy": "file:./democracy.tgz" },
    resolutions: Object.fromEntries(folders),
    scripts: { start: 'NODE_OPTIONS="$NODE_OPTIONS --import ./preload.cjs" node local_job.mjs' },
  };
  writeFileSync(join(cwd, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(cwd, "yarn.lock"), "");
  writeFileSync(join(cwd, "worker.mjs"), 'await import("@polis/democracy/worker");');
  await yarn("install");
  assert.ok(!existsSync(join(cwd, "node_modules")));
  for (const options of [{}, { workerUrl: pathToFileURL(join(cwd, "worker.mjs")) }]) {
    const output = await yarn("start", "state", JSON.stringify(options));
    assert.deepEqual(output.match(/^(preloaded|done)$/gm), ["preloaded", "done"], output);
  }
});
