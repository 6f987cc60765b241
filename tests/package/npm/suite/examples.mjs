// The examples of the documentation that need no other package.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { it } from "node:test";
import { promisify } from "node:util";
import { ClosedError, Democracy } from "@polis/democracy";
import { FakeDemocracy } from "@polis/democracy/testing";
import { assertFinishesJob } from "./recipes.mjs";
import { importExample } from "./support.mjs";

await importExample("cluster.test.mjs");
const { operate } = await importExample("operator.mjs");

it("the fake is a Democracy, and throws the library's errors", async () => {
  const fake = new FakeDemocracy();
  assert.ok(fake instanceof Democracy, "the fake extends the class of the main entry");
  await fake.close();
  await assert.rejects(fake.elect(), ClosedError);
});

it("the example of threads works under the lead, and ends", async () => {
  const HOME = await mkdtemp(`${tmpdir()}/democracy-`);
  const options = { cwd: import.meta.dirname, env: { ...process.env, HOME, USERPROFILE: HOME }, timeout: 60_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ["examples/crunch.mjs"], options)
    .finally(() => rm(HOME, { recursive: true }));
  assert.match(stdout, /^(?:job \d under token \d+\n){3}$/);
});

it("the operator stops within a round, and resumes at its next lead", async () => {
  const fake = new FakeDemocracy();
  const done = [];
  const running = operate(fake, {
    list: () => ["a", "b"],
    reconcile(resource, { token }) {
      done.push(resource + token);
      if (token === 1) void fake.lose();
    },
  });
  await fake.elect();
  await fake.elect();
  await fake.close();
  await running;
  assert.deepEqual(done, ["a1", "a2", "b2"]);
});

it("the operator finishes its running job before it hands over", async () => {
  await assertFinishesJob((fake, job) => operate(fake, { list: () => ["a"], reconcile: job }));
});
