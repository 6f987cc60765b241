/**
 * Registers a member of a store with the others of its machine.
 *
 * @module
 */

import { stat } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname } from "node:path";
import process from "node:process";
import { onAbort } from "../../base/abort.ts";
import { IS_WINDOWS } from "../../base/builtin.ts";
import type { Attachment } from "../../host/seams.ts";
import { listEntries } from "./entries.ts";
import { unlessMissing } from "./files.ts";
import { Folder } from "./folder.ts";
import { thisKernel } from "./kernel.ts";
import { isInContainer } from "./machine.ts";
import { Monitor } from "./monitor.ts";
import { isOnLocalMount, localTypeOf } from "./mounts.ts";
import { endsOf, survey } from "./proof.ts";
import { Registration, thisMember } from "./registration.ts";
import { removeStrays } from "./sweep.ts";
import { storeEvidence } from "./store_evidence.ts";
import { StoreUpkeep, sweepFolders } from "./store_upkeep.ts";

/** Keeps the stores' folders apart from those of `local()`, where every entry counts as a member. */
export const STORES_SECTION = "stores";

/** Where and how a store's members register. */
export interface ProofSettings {
  /** A validated option. */
  readonly directory: string | undefined;
  /** Whether a member's lease may be in use after its end. */
  readonly isOutlived: boolean;
}

/** A registered member. */
export interface Presence {
  /** Takes a changed text of the record. Never rejects. */
  onRecord(text: string): Promise<void>;
}

/**
 * Resolves once the member has been told of the ends so far. Later ends follow until it closes. Resolves with undefined
 * or rejects if there can be no proofs here.
 */
export async function attachNearby(
  attachment: Attachment,
  { directory, isOutlived }: ProofSettings,
): Promise<Presence | undefined> {
  const { key, id, signal } = attachment;
  if (thisKernel() === "") return undefined;
  const folder = new Folder(directory, key, STORES_SECTION);
  if (!isOnLocalMount(folder.path) || !await leadsToLocalDisk(folder.path)) return undefined;
  // Under sudo, the folders would keep the home's owner from using local().
  if (directory === undefined && !IS_WINDOWS && (await stat(homedir())).uid !== process.geteuid?.()) return undefined;
  if (signal.aborted) return undefined;
  const registration = new Registration(folder, thisMember(attachment, isOutlived));
  onAbort(signal, () => registration.close());
  await registration.register();

  const evidence = storeEvidence(folder);
  const others = (await listEntries(folder.path)).filter((entry) => entry.place !== id);
  const { proved } = await survey(evidence, others);
  // Some runtimes never report a refusal, so the sweep must look at all other entries too.
  const found = { proved, unprovable: others.filter((entry) => !proved.includes(entry)) };
  if (signal.aborted) return undefined;
  // Never alone, because the folder does not list the members of other machines.
  attachment.onEnds(endsOf(found.proved, false));

  const upkeep = new StoreUpkeep(folder.path, id);
  const monitor = new Monitor(evidence, upkeep, registration, attachment);
  monitor.start(found.proved);
  // A member in a crash loop never lives until the monitor sweeps.
  const swept = upkeep.sweep(found).then(() => removeStrays(folder.path))
    .then(() => sweepFolders(dirname(folder.path))).catch(() => {});
  // A container's home usually goes with it, unless a predecessor shows that this one restarts in place.
  const isLasting = directory !== undefined || found.proved.length > 0 || !isInContainer();
  if (registration.hasOrigin && isLasting) attachment.onProvable?.();
  let taken = swept;
  const take = async (text: string): Promise<void> => {
    if (signal.aborted) return;
    if (await upkeep.take(text)) await upkeep.sweep(found);
    await monitor.prompt();
  };
  return { onRecord: (text) => taken = taken.then(() => take(text)).catch(() => {}) };
}

/** Follows links, and looks at the nearest parent of a missing path. */
async function leadsToLocalDisk(path: string): Promise<boolean> {
  const type = await unlessMissing(localTypeOf(path));
  if (type !== undefined) return type !== false;
  // On Windows, the root may be missing too.
  return dirname(path) !== path && await leadsToLocalDisk(dirname(path));
}
