/** Runs the command with a slow witness in memory in place of the Lease, and prints its writes and the close. */

import process from "node:process";
import { sleep } from "../../support/harness/waiting.ts";
import { Democracy } from "../../src/api/democracy.ts";
import { run } from "../../src/cli/program.ts";
import { AnnotatedLease } from "../../src/kubernetes/annotated_lease.ts";
import { LeaseWitness } from "../../src/kubernetes/lease_witness.ts";

let text: string | undefined;
AnnotatedLease.prototype.read = () => Promise.resolve(undefined);
AnnotatedLease.prototype.checkCreation = () => Promise.reject(new Error("This role may only read"));
// `status` must read a snapshot, and a witness whose calls are replaced offers none.
if (!process.argv.includes("status")) {
  LeaseWitness.prototype.read = () => Promise.resolve(text);
  LeaseWitness.prototype.swap = async (_, expected, next) => {
    await sleep(50);
    if (text !== expected) return false;
    console.log(`ended: ${JSON.parse(text = next).ended.length}`);
    return true;
  };
}
const { close } = Democracy.prototype;
Democracy.prototype.close = function (options) {
  console.log(`graceful: ${options?.graceful}`);
  // A repeated signal must not cut off the last write.
  if (process.argv.includes("exec")) process.kill(process.pid, "SIGTERM");
  return close.call(this, options);
};
process.exit(await run(process.argv.slice(2), process.env));
