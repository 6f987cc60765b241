// A program that ends the alert for a night whose work was done by hand.
import assert from "node:assert/strict";
import { jobAdmin, schedule } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const logger = { debug() {}, info() {}, warn() {}, error() {} };
const democracy = new FakeDemocracy({ now: new Date("2028-02-29T02:59:59Z"), logger });
schedule(democracy, "interest", "0 3 * * *", () => {
  throw new Error("The bank is closed");
}, { catchUp: "all" });
await democracy.advance(5000);

const admin = jobAdmin(democracy);
assert.equal((await admin.list())[0]!.undone, 1);
await admin.dismiss("interest");
assert.equal((await admin.list())[0]!.undone, undefined);
await democracy.close();
console.log("done");
