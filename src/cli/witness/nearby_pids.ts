/**
 * Finds the pids of voters on this host. The record has only their addresses.
 *
 * @module
 */

import { listEntries } from "../../witness/proofs/entries.ts";
import { checkDirectory, Folder } from "../../witness/proofs/folder.ts";
import { thisMachine } from "../../witness/proofs/machine.ts";
import { STORES_SECTION } from "../../witness/proofs/store_attach.ts";
import type { Values } from "../settings/settings.ts";
import { isStore } from "../settings/witness_choice.ts";

/**
 * Returns the pids of the members that have registered in the witness directory on this host. The key is the member's
 * `place`, which the witness's record also has for each voter. Never rejects.
 */
export async function nearbyPids({ witness, witnessDirectory }: Values, cluster: string): Promise<Map<string, number>> {
  if (!isStore(witness)) return new Map();
  try {
    const folder = new Folder(
      checkDirectory(witnessDirectory),
      cluster,
      witness.kind === "local" ? "" : STORES_SECTION,
    );
    const entries = await folder.exists() ? await listEntries(folder.path) : [];
    const { hostName } = thisMachine();
    // Containers may share the directory, and each has its own pids.
    const nearby = entries.filter((entry) => hostName !== "" && entry.hostName === hostName);
    return new Map(nearby.map(({ place, pid }) => [place, pid]));
  } catch {
    return new Map();
  }
}
