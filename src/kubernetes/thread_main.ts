/**
 * The entry point of the helper thread that calls the witness's Lease while the application's thread is blocked.
 *
 * @module
 */

import { serveWitness } from "../relay/thread/serve.ts";
import { shareOfThread } from "../witness/connection/shares.ts";
import { openWitness, type PodWitnessOptions } from "./open_witness.ts";

serveWitness<PodWitnessOptions>(({ store, taken }) =>
  openWitness({ ...store, onlyRenews: true }, shareOfThread(taken))
);
