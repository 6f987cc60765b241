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

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const SECRET_SOURCE = Symbol.for("@polis/democracy/secret-source");

/** Returns the options for a member that follows `source`. */
export function secretFrom(source: SecretSource): Pick<SecretSource, "secret"> {
  const options = { secret: source.secret, [SECRET_SOURCE]: source };
  return options;
}

/** Returns the source that {@linkcode secretFrom} put into the options, unless their `secret` was overridden. */
export function secretSourceOf(options: { readonly secret?: unknown }): SecretSource | undefined {
  const source: SecretSource | undefined = Reflect.get(options, SECRET_SOURCE);
  return source?.secret === options.secret ? source : undefined;
}
