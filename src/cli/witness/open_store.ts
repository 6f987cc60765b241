/**
 * Opens the witness that the settings name, unless it is a Lease.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import type { Witness } from "../../host/witness.ts";
import { localWitness } from "../../witness/local.ts";
import { readStoreOptions } from "../../witness/proofs/store_options.ts";
import { withProofs } from "../../witness/proofs/with_proofs.ts";
import { STORE_KINDS } from "../../witness/connection/kinds.ts";
import { StoreConnection } from "../../witness/connection/store_connection.ts";
import type { StoreUrl } from "../../witness/connection/store_url.ts";
import type { Values } from "../settings/settings.ts";
import { UsageError } from "../usage_error.ts";
import type { LocalChoice } from "./choice.ts";
import { commandDriver } from "./drivers.ts";

/** The command of `exec`, and the application of a sidecar, go on using a lease after their member is killed. */
const IS_OUTLIVED = true;

/** A witness that the command owns. It has not touched its store yet. */
export interface OpenStore {
  /** The options that it gives a member. Other settings override them. */
  readonly options: { readonly witness: Witness; readonly cluster?: string; readonly source?: string };
  /** Reads without creating anything. */
  readonly peek: Witness["read"];
  /** Closes the client, if there is one. */
  close(): Promise<void>;
}

/** Throws a UsageError if a setting conflicts with the choice, or a driver is missing. `flag` gave the choice. */
export async function openStore(
  choice: LocalChoice | StoreUrl,
  values: Values,
  flag = "--witness",
): Promise<OpenStore> {
  if (choice.kind === "local") return openLocal(choice, values, flag);
  const options = readStoreOptions({
    proofs: values.witnessProofs as boolean | undefined,
    directory: values.witnessDirectory as string | undefined,
  });
  const table = STORE_KINDS[choice.kind].readTable?.({
    schema: values.witnessSchema as string | undefined,
    table: values.witnessTable as string | undefined,
  });
  const connect = await commandDriver(choice.kind);
  const witness = new StoreConnection(choice, () => connect(choice, table ?? {}));
  withProofs(witness, options, IS_OUTLIVED);
  return { options: { witness }, peek: (key, signal) => witness.peek(key, signal), close: () => witness.close() };
}

function openLocal(
  { name }: LocalChoice,
  { cluster, election, service, peers, witnessDirectory }: Values,
  flag: string,
): OpenStore {
  const other = cluster ?? election ?? name;
  if (other !== name) {
    throw new UsageError(
      `${flag} local:${name} names the cluster, so ${cluster === undefined ? "--election" : "--cluster"} must be ` +
        `left out or the same, got ${describe(other)}`,
    );
  }
  if (service !== undefined) {
    throw new UsageError(
      `${flag} local:NAME serves one machine, so --service must be left out; pods can use a Lease`,
    );
  }
  const witness = localWitness({
    directory: witnessDirectory as string | undefined,
    isOutlived: IS_OUTLIVED,
    directoryLabel: "--witness-directory",
  });
  return {
    options: { witness, cluster: name, ...(peers === undefined ? { source: "127.0.0.1:0" } : {}) },
    peek: witness.read,
    close: () => Promise.resolve(),
  };
}
