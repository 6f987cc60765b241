// A program that tells its operators how long it would outlast its store, and why.
import assert from "node:assert/strict";
import { memoryNetwork } from "@polis/democracy/testing";

const network = memoryNetwork();
const member = network.join({ cluster: "billing", source: "10.0.0.1:7000", witness: network.witness() });
await network.until(() => member.isLeader());
await network.advance(2000);
const outage: number | undefined = member.quorum().witness?.outage;
const reason: string | undefined = member.quorum().witness?.outageReason;
assert.equal(outage, 15_000);
assert.ok(reason);
await network.close();
console.log("done");
