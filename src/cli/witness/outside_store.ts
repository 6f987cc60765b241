/**
 * Opens a cluster's store for a command that does not join.
 *
 * @module
 */

import type { Witness } from "../../host/witness.ts";
import { clusterOf, readClusterOptions } from "../settings/cluster_options.ts";
import type { Environment, Values } from "../settings/settings.ts";

/** The exit code for a record that cannot be read: `EX_DATAERR` of sysexits.h. */
export const UNREADABLE = 65;
/** How long the store has to answer each call, in ms. */
const STORE_CALL_TIME = 5000;

/** A store whose reads create nothing, and whose calls have a time limit. */
export interface OutsideStore {
  readonly cluster: string;
  readonly witness: Witness;
  close(): Promise<void>;
}

/** Opens the store that the setting `witness` names. Throws a UsageError if the settings conflict. */
export async function openOutside(given: Values, environment: Environment): Promise<OutsideStore> {
  // `local:NAME` names the cluster, so `election` can only be the named election of an `exec`.
  const values: Values = Object(given.witness).kind === "local" ? { ...given, election: undefined } : given;
  const { options, store } = await readClusterOptions(values, environment);
  return {
    cluster: clusterOf(values, options),
    witness: withTimeLimit(options.witness as Witness, store?.peek),
    close: async () => await store?.close(),
  };
}

function withTimeLimit(witness: Witness, read: Witness["read"] = witness.read.bind(witness)): Witness {
  return {
    jobs: witness.jobs && withTimeLimit(witness.jobs),
    read: (key) => answerOf((signal) => read(key, signal)),
    swap: (key, expected, next) => answerOf((signal) => witness.swap(key, expected, next, signal)),
  };
}

function answerOf<Answer>(call: (signal: AbortSignal) => Promise<Answer>): Promise<Answer> {
  const signal = AbortSignal.timeout(STORE_CALL_TIME);
  return call(signal).catch((error) => {
    throw signal.aborted ? new Error(`no answer within ${STORE_CALL_TIME} ms`) : error;
  });
}
