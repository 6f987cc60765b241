/**
 * The floor for Bun, and what only Bun can tell.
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
  inspect(value: unknown, options: { depth: number }): string;
}

function bunGlobal(): BunGlobal | undefined {
  return Reflect.get(globalThis, "Bun");
}

/**
 * Whether a `Response` was given a stream, or undefined outside Bun. There, a mere look at `body` makes a stream of a
 * string or a file, which then loses its `Content-Type` and `Content-Length`. An encoded stream does not count. It may
 * be the decoded body of a `fetch`, whose `Content-Encoding` Bun corrects only as long as nothing wraps the stream.
 */
export function hasStreamInBun(response: Response): boolean | undefined {
  const isStream = bunGlobal()?.inspect(response, { depth: 0 }).includes("\n  ReadableStream {");
  return isStream && !response.headers.has("content-encoding");
}

/** Returns the version of Bun if this process runs in one before {@linkcode SAFE_BUN}. */
export function earlyBun(): string | undefined {
  const bun = bunGlobal();
  return bun !== undefined && bun.semver.order(bun.version, SAFE_BUN) < 0 ? bun.version : undefined;
}
