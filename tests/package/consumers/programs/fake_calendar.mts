// A test of a monthly job.
import assert from "node:assert/strict";
import { schedule } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const fake = new FakeDemocracy({ now: new Date("2028-02-01") });
const firings: string[] = [];
schedule(fake, "invoices", "0 3 29 * *", ({ at }) => firings.push(at.toISOString()));
await fake.advance(31 * 86_400_000);
assert.deepEqual(firings, ["2028-02-29T03:00:00.000Z"]);
await fake.close();
console.log("done");
