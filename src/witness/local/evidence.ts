/**
 * Which files can prove that a member of `local()` has ended. The user promises that its directory is never shared
 * between machines. So the same host name counts as the same machine, and a snapshot of the file system goes unnoticed.
 *
 * @module
 */

import { IS_WINDOWS } from "../../base/builtin.ts";
import { isThisKernel } from "../proofs/kernel.ts";
import type { Machine } from "../proofs/machine.ts";
import { describeSocket } from "../proofs/origin.ts";
import type { Evidence } from "../proofs/proof.ts";

/** Returns the rules for a member that runs on the machine `here`. */
export function localEvidence(folder: string, here: Machine): Evidence {
  return {
    folder,
    async isWatchable({ place, bootId, hostName, hasSocket, origin }) {
      const isThisBoot = isSame(bootId, here.bootId) || (origin !== undefined && isThisKernel(origin.kernel));
      if (!hasSocket || !(isThisBoot || isSame(hostName, here.hostName))) return false;
      // A Unix socket with no recorded origin, or from an earlier boot, is trusted as it is. A lock file on Windows is
      // always compared with its origin: any program can copy it, as a roaming profile does, and the original keeps its
      // identity through a reboot.
      if (!IS_WINDOWS && (origin === undefined || !isThisBoot)) return true;
      // The device number is not compared, because it can change with each mount. The member's end could then never be
      // proved, and its entry would stay for good.
      return origin !== undefined && (await describeSocket(folder, place))?.file === origin.file;
    },
    isListedAsEnded(entry) {
      const isOtherBoot = entry.bootId !== "" && here.bootId !== "" && entry.bootId !== here.bootId;
      const isRebooted = isOtherBoot && isSame(entry.hostName, here.hostName);
      return Promise.resolve(entry.hasClosed || (!entry.hasSocket && isRebooted));
    },
  };
}

function isSame(one: string, other: string): boolean {
  return one !== "" && one === other;
}
