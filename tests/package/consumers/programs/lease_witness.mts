// A program that keeps its record in a Lease, and checks a witness.
import assert from "node:assert/strict";
import type { Options } from "@polis/democracy";
import { kubernetes, type Witness } from "@polis/democracy/kubernetes";
import { checkWitness, memoryNetwork, type WitnessCheckOptions } from "@polis/democracy/testing";

const POD_UID = "0b1e6f0a-5c1d-4a53-9d0e-3f6f0c8a7b21";
const pod = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", POD_UID, DEMOCRACY_SERVICE: "app" };
const server = "https://127.0.0.1:1";
const environment = { ...pod, DEMOCRACY_WITNESS: "kubernetes", DEMOCRACY_OUTAGE: "1m", DEMOCRACY_PATIENT: "true" };
const options: Options = kubernetes({ server, environment });
assert.deepEqual([options.witness?.place, options.outage, options.patient], [POD_UID, 60_000, true]);
for (const witness of [true, { name: "voters" }]) {
  const lease: Witness | undefined = kubernetes({ server, environment: pod, witness }).witness;
  assert.ok(lease);
}

const check: WitnessCheckOptions = { key: "check", timeout: 60_000, second: memoryNetwork().witness() };
await checkWitness(check.second!, check);
console.log("done");
