// The examples of the documentation that need no other package.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { it } from "node:test";
import { promisify } from "node:util";
import { ClosedError, Democracy } from "@polis/democracy";
import { FakeDemocracy } from "@polis/democracy/testing";
import { importExample } from "./support.mjs";

await importExample("cluster.test.mjs");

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
