/**
 * The options that this package's other entry points give a member, under symbols that users do not see. Each has a
 * symbol of its own, because a shared one would be overwritten when two sets of options are spread.
 *
 * @module
 */

import type { Stake } from "../core/message/stake.ts";
import type { LeaveListener } from "../ipc/prepared_leave.ts";
import type { ObserveLead } from "./lead_observer.ts";
import type { Platform } from "./test_platform.ts";
import type { SecretSource } from "./secret_source.ts";

export interface HiddenOptions {
  /** Set by `./testing`. */
  readonly platform?: Platform;
  /** Set by `kubernetes()`, for the leader's Service. */
  readonly observeLead?: ObserveLead;
  /** Set by `kubernetes()`, for a secret in a file. It counts only while `secret` has its value. */
  readonly secretSource?: SecretSource;
  /** Set by `kubernetes()`, whose witness then holds a former lock. See `former_lock.ts`. */
  readonly needsFormerLock?: true;
  /** Set by `democracy exec`. */
  readonly onLeave?: LeaveListener;
  /**
   * The stake in the default election, which `leaderService` can still raise. A command knows from its flags what it was
   * started for, whereas its calls mislead: it serves that election over HTTP even if its clients only watch.
   */
  readonly stake?: Stake;
}

/** The symbols are in the global registry, and their strings must stay, because other copies of the package read them. */
const KEYS: Readonly<Record<keyof HiddenOptions, symbol>> = {
  platform: Symbol.for("@polis/democracy/platform"),
  observeLead: Symbol.for("@polis/democracy/lead-observer"),
  secretSource: Symbol.for("@polis/democracy/secret-source"),
  needsFormerLock: Symbol.for("@polis/democracy/former-lock"),
  onLeave: Symbol.for("@polis/democracy/prepared-leave"),
  stake: Symbol.for("@polis/democracy/fixed-stake"),
};

/** Returns a copy of the options with these hidden ones. */
export function withHidden<Given extends object>(options: Given, hidden: HiddenOptions): Given {
  const entries = Object.entries(hidden).map(([name, value]) => [KEYS[name as keyof HiddenOptions], value]);
  return { ...options, ...Object.fromEntries(entries) };
}

/** Returns what {@linkcode withHidden} has put into the options. */
export function hiddenOptionsOf(options: object): HiddenOptions {
  const entries = Object.entries(KEYS).map(([name, key]) => [name, Reflect.get(options, key)]);
  const { secretSource, ...others }: HiddenOptions = Object.fromEntries(entries);
  return secretSource?.secret === Object(options).secret ? { ...others, secretSource } : others;
}
