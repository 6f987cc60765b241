import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { readdirSync } from "node:fs";

const ARGS = ["manifests", "--name", "app", "--image", "registry.example/app:1", "--secret-name", "s"];

/** Runs the program installed in the given subdirectory. */
function run(folder, ...args) {
  const program = fileURLToPath(new URL(`./${folder}/node_modules/.bin/democracy`, import.meta.url));
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...args], { timeout: 60_000 }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : error.code, stdout, stderr });
    });
  });
}

for (const project of readdirSync(import.meta.dirname).filter((name) => /^operator\d/.test(name))) {
  const major = project.slice("operator".length);
  test(`manifests are printed where kubernetes-models ${major} is installed`, async () => {
    const flags = ["--witness=false", "--lease", "--secret-name", "app-secret"];
    const { code, stdout, stderr } = await run(project, ...ARGS, ...flags);
    assert.equal(code, 0, stderr);
    assert.deepEqual([...stdout.matchAll(/^kind: (.*)$/gm)].map(([, kind]) => kind), [
      "ServiceAccount",
      "Role",
      "RoleBinding",
      "Lease",
      "Service",
      "StatefulSet",
      "PodDisruptionBudget",
    ]);
    assert.match(stdout, /image: registry\.example\/app:1$/m);
    assert.doesNotMatch(stderr, /democracy:/);
  });
}

test("a missing kubernetes-models is reported with the command that installs it", async () => {
  const { code, stdout, stderr } = await run(".", ...ARGS);
  assert.deepEqual([code, stdout], [2, ""]);
  assert.match(stderr, /npm install --no-save kubernetes-models@5/);
});

test("invalid settings are reported before a missing package", async () => {
  const { code, stderr } = await run(".", "manifests", "--name", "App");
  assert.equal(code, 2);
  assert.match(stderr, /--name must be .* got "App"/);
});

test("the program prints shell completions", async () => {
  const { code, stdout } = await run(".", "complete", "--", "manifests", "--workload", "");
  assert.equal(code, 0);
  assert.match(stdout, /^statefulset\b/);
});
