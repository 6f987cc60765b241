/**
 * Opens a cluster's store for a command that does not join.
 *
 * @module
 */

import type { Witness } from "../../contracts/witness.ts";
import { clusterOf, readClusterOptions } from "../settings/cluster_options.ts";
import type { Environment, Values } from "../settings/settings.ts";

/** The exit code for a record that cannot be read: `EX_DATAERR` of sysexits.h. */
export const UNREADABLE = 65;

/** A store whose reads create nothing. */
export interface OutsideStore {
  readonly cluster: string;
  readonly witness: Witness;
  close(): Promise<void>;
}

/** Opens the store that the setting `witness` names. Throws a UsageError if the settings conflict. */
export async function openOutside(given: Values, environment: Environment): Promise<OutsideStore> {
  // `election` is usually an alias of `cluster`, but `local:NAME` already names the cluster. An `election` beside it
  // must be meant for an `exec` that shares the variables or the file, so ignore it.
  const values: Values = Object(given.witness).kind === "local" ? { ...given, election: undefined } : given;
  const { options, store } = await readClusterOptions(values, environment);
  const witness = options.witness as Witness;
  return {
    cluster: clusterOf(values, options),
    witness: store === undefined ? witness : { jobs: witness.jobs, read: store.peek, swap: witness.swap.bind(witness) },
    close: async () => await store?.close(),
  };
}
