// A program that hands its lead over.
import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Democracy, type DiscoveryContext, type Fencing } from "@polis/democracy";
import { FakeDemocracy } from "@polis/democracy/testing";

const fencing: Fencing = { mint: ({ term }) => Promise.resolve(term), mintTimeout: 60_000 };
const democracy = new Democracy({
  ...{ source: "127.0.0.1:0", peers: [], quarantine: "until-idle", broadcast: false },
  ...{ drift: 0.01, patience: 60_000, fencing },
});
const steps: string[] = [];
const election = democracy.election("job", { patience: 30_000 });
await election.lead(() => {});
void election.lead(async ({ signal }) => {
  await once(signal, "abort");
  await sleep(20);
  steps.push("work");
});
await sleep(0);
await democracy.close();
assert.deepEqual(steps, ["work"]);
await new FakeDemocracy({ patience: 0 }).close();
console.log("done");

export const sizeOf = ({ clusterSize }: DiscoveryContext): number | undefined => clusterSize;
