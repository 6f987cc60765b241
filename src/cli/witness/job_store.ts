/**
 * Opens the store that `--store` names, for the records of jobs.
 *
 * @module
 */

import { isLoopback, isWildcard, parseAddress } from "../../base/address.ts";
import type { Witness } from "../../contracts/witness.ts";
import { clusterOf, readClusterOptions } from "./cluster_options.ts";
import type { Environment, ExecValues } from "../settings/settings.ts";
import { UsageError } from "../errors/usage_error.ts";
import { isStore } from "../settings/witness_choice.ts";
import { openStore } from "./open_store.ts";

/** Where a job is recorded. */
export interface JobStore {
  /** The store that `--store` names. Undefined if the member's witness records the jobs. */
  readonly store?: Witness;
  /** The member's settings, with the cluster's name if the store gives one. */
  readonly values: ExecValues;
  close?(): Promise<void>;
}

/** Throws a UsageError if the settings name no store, or one that the other members cannot share. */
export async function openJobStore(values: ExecValues, environment: Environment): Promise<JobStore> {
  const { store, witness, service } = values;
  if (!store && witness) return { values };
  if (!store) {
    throw new UsageError(
      "Cannot run a job without a store that records what has run: pass --witness local:NAME for one machine, or " +
        "--witness with a URL such as postgres://.... With fixed voters, pass the same value to --store",
    );
  }
  if (!isStore(store)) return { store: await leaseOf(values, environment), values };
  if (store.kind === "local") refuseSeveralMachines(values);
  const { options, close } = await openStore(store, values, "--store");
  const isNamedElsewhere = options.cluster === undefined && (service !== undefined || Object(witness).kind === "local");
  return {
    store: options.witness,
    values: isNamedElsewhere ? values : {
      ...values,
      cluster: clusterOf({ ...values, witness: store }, options),
      ...store.kind === "local" && !isStore(witness) ? { witnessDirectory: undefined } : {},
    },
    close,
  };
}

async function leaseOf({ store, service, port, discovery }: ExecValues, environment: Environment): Promise<Witness> {
  // The Lease is obtained by building the options of a member that has it as its witness. Such a member refuses a fixed
  // cluster size or voter count, so hide those variables, which are meant for the real member.
  const sizeless = { ...environment, CLUSTER_SIZE: undefined, DEMOCRACY_VOTERS: undefined };
  const { options } = await readClusterOptions({ witness: store, service, port, discovery }, sizeless);
  return options.witness as Witness;
}

/**
 * Throws a UsageError if `--store local:NAME` is used with peers on several machines. Each machine would have its own
 * record, and run the job again. `--witness-directory` lifts the check, because containers of one machine may share a
 * directory.
 */
function refuseSeveralMachines({ peers, source, advertise = source, witness, witnessDirectory }: ExecValues): void {
  const listed = peers ?? [];
  if (witnessDirectory !== undefined || !Array.isArray(listed)) return;
  // Without a list of peers, members find each other through the witness. If that is on a server, they may be on any
  // machine.
  const isFound = peers === undefined && Boolean(witness) && Object(witness).kind !== "local";
  const isListed = !isFound && !listed.some((peer) => peer.startsWith("dns:"));
  const addresses = isListed ? [...listed, ...advertise === undefined ? [] : [advertise]] : [];
  // A wildcard in `source` stands for one of the peers, so it is not a further machine.
  const hosts = addresses.map((address) => parseAddress(address, { label: "address", portZero: true }))
    .filter((address) => !isWildcard(address)).map(({ host }) => host);
  const others = new Set(hosts.filter((host) => !isLoopback(host)));
  if (isListed && others.size <= 1) return;
  throw new UsageError(
    "--store local:NAME serves one machine, but the peers are on several, and each would run the job; use a store " +
      "such as Postgres. If they are containers of one machine that share a volume, name it with --witness-directory",
  );
}
