/**
 * Protects against DNS rebinding.
 *
 * A web page can make its own host name resolve to this server and then read responses as same-origin. The `Host`
 * header still carries that name, so the server accepts only known names. IP addresses are always accepted, because
 * they cannot be rebound.
 *
 * @module
 */

import { canonicalHost } from "../base/address.ts";
import { describe } from "../base/errors.ts";

/** Matches `example.org`, `.example.org` (any subdomain) or `*`. */
const NAME = /^(?:\*|\.?[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?(?:\.[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?)*)$/u;

/**
 * Validates the allowed host names.
 *
 * @param names Patterns: `example.org`, `.example.org` (any subdomain) or `*` (any name).
 * @returns The patterns in lower case.
 * @throws {TypeError} If a pattern is invalid.
 */
export function readHostNames(names: readonly string[]): readonly string[] {
  return names.map((name) => {
    const lower = name.toLowerCase();
    if (lower.length <= 253 && NAME.test(lower)) return lower;
    throw new TypeError(
      `An HTTP host name must look like "app.example", ".example" for its subdomains, or "*", got ${describe(name)}`,
    );
  });
}

/**
 * Whether the header is an IP address, `localhost` or one of `names`, ignoring the port. A missing header is accepted:
 * it implies HTTP/1.0, which browsers do not use.
 *
 * @param header The request's `Host` header.
 * @param names The result of {@linkcode readHostNames}.
 *
 * @example
 * ```ts
 * import { isKnownHost } from "./host_check.ts";
 *
 * console.log(isKnownHost("10.0.0.7:4040", []), isKnownHost("evil.example:4040", [])); // true false
 * console.log(isKnownHost("app-0.app.default.svc:4040", [".svc"])); // true
 * ```
 */
export function isKnownHost(header: string | null | undefined, names: readonly string[]): boolean {
  if (header === null || header === undefined || header === "") return true;
  const [, ipv6, name] = /^(?:\[([0-9a-f:.]+)\]|([^:[\]]+))(?::\d{0,5})?$/iu.exec(header) ?? [];
  if (ipv6 !== undefined) return canonicalHost(ipv6) !== undefined;
  if (name === undefined) return false;
  if (canonicalHost(name) !== undefined) return true;
  const host = name.toLowerCase().replace(/\.$/u, "");
  return host === "localhost" || host.endsWith(".localhost") ||
    names.some((known) => known === "*" || known === host || (known.startsWith(".") && host.endsWith(known)));
}
