/**
 * A new boot after a clock jump. The machine may have been restored from a snapshot, and then repeats nonces under the
 * key of its boot. It may also have gone back to an older record of the witness. Peers see a restart.
 *
 * @module
 */

import { fact } from "./fact.ts";
import { reboot } from "./lease/mod.ts";
import { drawBoot, startOver } from "./membership/new_boot.ts";
import type { MemberState } from "./state.ts";
import { applyRecord } from "./witness/review.ts";

/** Replaces the boot if it is spent and has a key or a witness. */
export function reviewBoot(self: MemberState): void {
  const { context, membership, lease } = self;
  if (!self.isBootSpent || (context.config.hasKey !== true && self.witness === undefined)) return;
  self.isBootSpent = false;
  reboot(lease, fact(drawBoot(membership)));
  startOver(membership);
  if (self.witness !== undefined) applyRecord(self.witness, false);
  self.nextHeartbeat = context.now;
}

/** Whether the record says that this running member has ended, as after a clone of it woke. Its boot can never vote again. */
export function isDeclaredEnded({ context: { voters, config }, closing }: MemberState): boolean {
  return closing === undefined && voters.recorded?.ended.has(config.boot) === true;
}
