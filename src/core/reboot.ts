/**
 * Gives the member a new boot, the id of its process, after a clock jump. The machine may have been restored from a
 * snapshot. It would then repeat nonces under the encryption key of its old boot, and may have gone back to an older
 * record of the witness. To its peers, the new boot looks like a restart.
 *
 * @module
 */

import { fact } from "./fact.ts";
import { reboot } from "./lease/mod.ts";
import { drawBoot, startOver } from "./membership/new_boot.ts";
import type { MemberState } from "./state.ts";
import { applyRecord } from "./witness/review.ts";

/**
 * Replaces the boot after a clock jump, or if the record lists it as ended. Only a member with a key or a witness needs
 * that.
 */
export function reviewBoot(self: MemberState): void {
  const { context, membership, lease } = self;
  if (!self.isBootSpent || (context.config.hasKey !== true && self.witness === undefined)) return;
  self.isBootSpent = false;
  reboot(lease, fact(drawBoot(membership)));
  startOver(membership);
  if (self.witness !== undefined) applyRecord(self.witness, false);
  self.nextHeartbeat = context.now;
}

/**
 * Whether the witness's record says that this running member has ended, as after a clone of its machine has woken and
 * replaced the boot. This boot can never vote again.
 */
export function isDeclaredEnded({ context: { voters, config }, closing }: MemberState): boolean {
  return closing === undefined && voters.recorded?.ended.has(config.boot) === true;
}
