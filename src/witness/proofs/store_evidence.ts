/**
 * Which files can prove that a member has ended, if the witness is a store. The rules are stricter than for `local()`,
 * because the user has not promised that the directory stays on one machine and is never copied.
 *
 * @module
 */

import type { Entry } from "./entries.ts";
import type { Folder } from "./folder.ts";
import { isThisKernel } from "./kernel.ts";
import { describeSocket, isOriginal } from "./origin.ts";
import type { Evidence } from "./proof.ts";

/** Trusts a socket only if it is the very file that its member made, under this running kernel, in a private folder. */
export function storeEvidence(folder: Folder): Evidence {
  const isWatchable = async ({ place, origin }: Entry): Promise<boolean> => {
    if (origin === undefined || !isThisKernel(origin.kernel)) return false;
    const [isPrivate, socket] = await Promise.all([
      folder.exists().catch(() => false),
      describeSocket(folder.path, place),
    ]);
    return isPrivate && isOriginal(socket, origin);
  };
  return {
    folder: folder.path,
    isWatchable,
    isListedAsEnded: async (entry) => entry.hasClosed && await isWatchable(entry),
  };
}
