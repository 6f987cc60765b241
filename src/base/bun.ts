/**
 * The floor for Bun.
 *
 * @module
 */

/**
 * The earliest Bun that is known to be safe. In 1.3, `node:http` follows `HTTP_PROXY` whatever its agent. In 1.4.0,
 * when the server ends the session of `Bun.sql`, a transaction's remaining statements each commit in a new session.
 */
export const SAFE_BUN = "1.4.5";

interface BunGlobal {
  readonly version: string;
  readonly semver: { order(one: string, other: string): number };
}

/** Returns the version of Bun if this process runs in one before {@linkcode SAFE_BUN}. */
export function earlyBun(): string | undefined {
  const bun: BunGlobal | undefined = Reflect.get(globalThis, "Bun");
  return bun !== undefined && bun.semver.order(bun.version, SAFE_BUN) < 0 ? bun.version : undefined;
}
