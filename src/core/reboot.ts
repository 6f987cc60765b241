/**
 * A new boot after a clock jump. The machine may have been restored from a snapshot, and then repeats nonces under the
 * key of its boot. Peers see a restart.
 *
 * @module
 */

import { suspend } from "./lease/quarantine.ts";
import { drawBoot, startOver } from "./membership/new_boot.ts";
import type { MemberState } from "./state.ts";

/** Replaces the boot if it has outlived a clock jump and has a key. */
export function reviewBoot(self: MemberState): void {
  const { context, membership, lease } = self;
  if (!self.isBootSpent || context.config.hasKey !== true) return;
  self.isBootSpent = false;
  suspend(lease);
  const boot = drawBoot(membership);
  context.config = { ...context.config, boot };
  context.effects.unshift({ kind: "reboot", boot });
  startOver(membership);
  self.nextHeartbeat = context.now;
}
