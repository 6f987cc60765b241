/**
 * The core's configuration for one start of a member.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { MemberConfig } from "../core/input.ts";
import { RECORD_STATUS_BYTES } from "../core/message/size.ts";
import type { Settings } from "../ipc/settings.ts";
import { isSealedOnly, type Secrets, type Wire } from "../wire/wire.ts";

/** Adds the values that are known only at startup, including a seed for jitter. */
export function memberConfig(
  settings: Settings,
  start: Pick<MemberConfig, "boot" | "nonceSeed" | "address" | "storage">,
  wire: Wire,
  clock: Clock,
): MemberConfig {
  const seed = Math.floor(clock.jitter() * 2 ** 32);
  return {
    ...settings,
    ...start,
    // Members are ranked for leads by a key. A random id changes with each start and would move the leads, so use the
    // address.
    ...(settings.anonymous ? { rankKey: start.address } : {}),
    rumorBytes: wire.rumorRoom(settings.maxPacketSize, settings.id) - (settings.witness ? RECORD_STATUS_BYTES : 0),
    ...sealingOf(settings.secrets),
    seed,
    // The boot would not do, because the seed of a memory network does not repeat it.
    pauseKey: `${seed} ${start.address}`,
  };
}

/** Returns what the core has to know about the secrets. */
export function sealingOf(secrets: Secrets): Pick<MemberConfig, "sealed" | "hasKey"> {
  return { sealed: isSealedOnly(secrets), hasKey: secrets.some((secret) => secret !== null) };
}
