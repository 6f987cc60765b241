// A program that fences its transactions.
import assert from "node:assert/strict";
import { DemocracyError } from "@polis/democracy";
import { type Fence, fence, FencedError, type FenceOptions, type RunStatement } from "@polis/democracy/fence";
import { runOnce } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

// A transaction whose server is away.
const away: RunStatement = (sql, values) => Promise.reject(new Error(`away: ${sql.length}, ${values.length}`));
const choices: FenceOptions[] = [{ idleTimeout: 5000, dialect: "postgres" }, { dialect: "mysql" }];
const democracy = new FakeDemocracy();
await runOnce(democracy, "import", async (run) => {
  for (const options of choices) {
    await assert.rejects(async () => {
      const { progress = 0, save }: Fence<number> = await fence<number>(away, run, options);
      await save(progress + 1);
    }, /away/);
  }
});
await democracy.elect();
await assert.rejects(democracy.lead((lead) => fence({}, lead)), TypeError);
await democracy.close();

const error = new FencedError("refused", 1, 2);
assert.ok(error instanceof DemocracyError);
assert.deepEqual([error.code, error.token, error.storedToken], ["fenced", 1, 2]);
console.log("done");
