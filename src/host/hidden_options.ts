/**
 * Reads what this package's other entry points put into a member's options, under symbols that users do not see:
 *
 * - The platform is set by `./testing`.
 * - The lead observer is set by `kubernetes()`, for the leader's Service.
 * - The secret source is set by `kubernetes()`, for a secret in a file.
 * - The leave listener is set by `democracy exec`.
 * - The stake is set by the commands that run a member.
 * - The mark of a former lock is set by `kubernetes()`. Only validation reads it, in `../options/former_lock.ts`.
 *
 * Each has a symbol of its own, because a shared one would be overwritten when two sets of options are spread. Their
 * strings must stay, because other copies of the package read them.
 *
 * @module
 */

import type { Stake } from "../core/message/stake.ts";
import { type LeaveListener, leaveListenerOf } from "../ipc/prepared_leave.ts";
import { type ObserveLead, observeLeadOf } from "../options/lead_observer.ts";
import { type SecretSource, secretSourceOf } from "../options/secret_source.ts";
import { fixedStakeOf } from "./fixed_stake.ts";
import { type Platform, platformOf } from "./platform.ts";

/** The hidden options that a member acts on. */
export interface HiddenOptions {
  readonly platform: Platform | undefined;
  readonly observeLead: ObserveLead | undefined;
  readonly secretSource: SecretSource | undefined;
  readonly onLeave: LeaveListener | undefined;
  readonly stake: Stake | undefined;
}

/** Returns the hidden options among those that were given to a member. */
export function hiddenOptionsOf(options: { readonly secret?: unknown }): HiddenOptions {
  return {
    platform: platformOf(options),
    observeLead: observeLeadOf(options),
    secretSource: secretSourceOf(options),
    onLeave: leaveListenerOf(options),
    stake: fixedStakeOf(options),
  };
}
