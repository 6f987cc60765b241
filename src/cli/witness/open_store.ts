/**
 * Opens the witness that the settings name, unless it is a Lease.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import type { Witness } from "../../contracts/witness.ts";
import { localWitness } from "../../witness/local.ts";
import { readStoreOptions } from "../../witness/proofs/store_options.ts";
import { withProofs } from "../../witness/proofs/with_proofs.ts";
import { STORE_KINDS } from "../../witness/connection/kinds.ts";
import { StoreConnection } from "../../witness/connection/store_connection.ts";
import type { StoreUrl } from "../../witness/connection/store_url.ts";
import type { Values } from "../settings/settings.ts";
import { UsageError } from "../errors/usage_error.ts";
import { hasTable, type LocalChoice } from "../settings/witness_choice.ts";
import { commandDriver } from "./drivers.ts";

/**
 * Tells the witness that a member's lease may still be in use after its process has died: the command of `exec`, and
 * the application beside a sidecar, go on for a while. So a proof that the process has ended must not let another
 * member lead before that lease has run out.
 */
const IS_OUTLIVED = true;

/** A witness that this program has opened and must close. Opening it does not contact the store. */
export interface OpenStore {
  /** The options for a member that uses this witness. Other settings override them. */
  readonly options: { readonly witness: Witness; readonly cluster?: string; readonly source?: string };
  /** Reads without creating anything. */
  readonly peek: Witness["read"];
  /** Closes the client, if there is one. */
  close(): Promise<void>;
}

/**
 * Opens a local witness or the store at a URL. `flag` is the flag that named it, for error messages. Throws a
 * UsageError if another setting conflicts with the choice, or a driver is missing. Throws a TypeError if the URL needs
 * `--witness-schema`, and that is missing.
 */
export async function openStore(
  choice: LocalChoice | StoreUrl,
  values: Values,
  flag = "--witness",
): Promise<OpenStore> {
  if (choice.kind === "local") return openLocal(choice, values, flag);
  const options = readStoreOptions({
    proofs: values.witnessProofs,
    directory: values.witnessDirectory,
  });
  const table = STORE_KINDS[choice.kind].readTable?.({
    schema: values.witnessSchema,
    table: values.witnessTable,
  });
  STORE_KINDS[choice.kind].checkTable?.(choice, table ?? {}, [values.witness, values.store].every(hasTable));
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
    directory: witnessDirectory,
    isOutlived: IS_OUTLIVED,
    directoryLabel: "--witness-directory",
  });
  return {
    options: { witness, cluster: name, ...(peers === undefined ? { source: "127.0.0.1:0" } : {}) },
    peek: witness.read,
    close: () => Promise.resolve(),
  };
}
