/**
 * Lets options say where their `secret` came from, such as a file, so that the member can pick up later changes.
 *
 * @module
 */

import type { Log } from "../base/log/events.ts";

/** A member that follows changing secrets. */
export interface SecretFollower {
  /** Aborts when the member no longer wants changes. */
  readonly signal?: AbortSignal;
  update(options: { readonly secret: readonly (string | null)[] }): Promise<void>;
  readonly log: Log;
}

/** Secrets that can change. */
export interface SecretSource {
  /** The initial value. */
  readonly secret: string | readonly (string | null)[];
  follow(follower: SecretFollower): void;
}
