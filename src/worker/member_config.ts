/**
 * The core's configuration for one start of a member.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { leaseLength } from "../core/lease/length.ts";
import type { MemberConfig } from "../core/input.ts";
import { REST } from "../core/rhythm.ts";
import type { Settings } from "../options/options.ts";
import { isSealedOnly, type Secrets, type Wire } from "../wire/wire.ts";

/** The pause of its thread, in ms, that a resting member must still survive. */
const SURVIVED_PAUSE = 400;

/** Adds the values that are known only at startup, including a seed for jitter. */
export function memberConfig(
  settings: Settings,
  start: Pick<MemberConfig, "boot" | "nonceSeed" | "address" | "storage"> & { readonly hasGuard: boolean },
  wire: Wire,
  clock: Clock,
): MemberConfig {
  const { interval, timeout, drift, isolation } = settings;
  const hasTime = leaseLength(timeout, drift) - REST * interval >= SURVIVED_PAUSE;
  return {
    ...settings,
    ...start,
    // A random id changes with each start, which would move the member's leads.
    ...(settings.anonymous ? { rankKey: start.address } : {}),
    // The application may block its own thread, and the guard of `democracy exec` counts on that time for the grace.
    mayRest: hasTime && isolation === "worker" && !start.hasGuard,
    rumorBytes: wire.rumorRoom(settings.maxPacketSize, settings.id),
    ...sealingOf(settings.secrets),
    seed: Math.floor(clock.jitter() * 2 ** 32),
  };
}

/** Returns what the core has to know about the secrets. */
export function sealingOf(secrets: Secrets): Pick<MemberConfig, "sealed" | "hasKey"> {
  return { sealed: isSealedOnly(secrets), hasKey: secrets.some((secret) => secret !== null) };
}
