/**
 * The entry point of the thread for a Lease.
 *
 * @module
 */

import { serveWitness } from "../host/witness_thread/serve.ts";
import { LeaseWitness, type LeaseWitnessOptions } from "./lease_witness.ts";

serveWitness<LeaseWitnessOptions>(({ store }) => new LeaseWitness(store));
