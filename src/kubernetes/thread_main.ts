/**
 * The entry point of the thread for a Lease.
 *
 * @module
 */

import { serveWitness } from "../host/witness_thread/serve.ts";
import { shareOfThread } from "../witness/connection/shares.ts";
import { openWitness, type PodWitnessOptions } from "./open_witness.ts";

serveWitness<PodWitnessOptions>(({ store, taken }) =>
  openWitness({ ...store, onlyRenews: true }, shareOfThread(taken))
);
