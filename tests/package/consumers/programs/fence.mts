// A program that fences its transactions.
import assert from "node:assert/strict";
import { DemocracyError, type LeadContext, type Shard } from "@polis/democracy";
import {
  type Fence,
  fence,
  FencedError,
  type FenceOptions,
  type FenceWithoutName,
  type RunStatement,
} from "@polis/democracy/fence";
import { type FiringContext, type JobContext, runOnce } from "@polis/democracy/jobs";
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
// Only a leader needs a name for its progress. NestJS passes the same types to its methods.
async function unnamed(context: JobContext | FiringContext | Shard): Promise<number | undefined> {
  return (await fence<number>(away, context)).progress;
}
async function relay(lead: LeadContext): Promise<FenceWithoutName> {
  const { progress = 0, save } = await fence<number>(away, lead, { name: "mails", idleTimeout: 5000 });
  await save(progress + 1);
  // @ts-expect-error: the name is missing
  (await fence(away, lead)).progress;
  // @ts-expect-error: the name is missing
  await (await fence<number>(away, lead, { dialect: "mysql" })).save(1);
  return await fence(away, lead);
}
await runOnce(democracy, "convert", (run) => assert.rejects(unnamed(run), /away/));
await democracy.elect();
await democracy.lead((lead) => assert.rejects(relay(lead), /away/));
await assert.rejects(democracy.lead((lead) => fence({}, lead)), TypeError);
await democracy.close();

const error = new FencedError("refused", 1, 2);
assert.ok(error instanceof DemocracyError);
assert.deepEqual([error.code, error.token, error.storedToken], ["fenced", 1, 2]);
console.log("done");
