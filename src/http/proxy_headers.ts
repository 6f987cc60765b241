/**
 * The `X-Forwarded-*` headers of a forwarded request. An application that trusts its replicas as proxies believes those
 * headers on the leader. So a follower must pass on only what its own framework believes, or a client could forge them.
 *
 * Appending the client's address, as other proxies do, would not protect the host and the scheme. It would also give a
 * wrong address to an application that counts its proxies.
 *
 * @module
 */

import type { HeaderList } from "./message.ts";

/** What Express and Fastify say about a request. Each works it out from the headers only for a client that it trusts. */
interface FrameworkRequest {
  readonly socket?: { readonly remoteAddress?: string };
  readonly ip?: string;
  readonly protocol?: string;
  readonly host?: string;
  /** Fastify has it only with `trustProxy`. */
  readonly ips?: readonly string[];
  /** Only Express has it. */
  readonly app?: { enabled?(setting: string): boolean };
}

const PROXY_HEADER = /^x-forwarded-(?:for|proto|host)$/iu;

/** Returns the headers from which the leader's framework gets the same address, scheme and host as this member's. */
export function withTrustedProxyHeaders(headers: HeaderList, request: FrameworkRequest): HeaderList {
  // Without that setting, the framework ignores the headers on the leader too, and other code may need them.
  const trustsProxies = request.app?.enabled?.("trust proxy") ?? request.ips !== undefined;
  if (!trustsProxies) return headers;
  const { ip, protocol } = request;
  // The address comes from a header, so the client is a trusted proxy.
  if (ip !== request.socket?.remoteAddress) return headers;
  // Express 4 prints a warning when `host` is read.
  const host = headers.some(([name]) => name.toLowerCase() === "x-forwarded-host") ? request.host : undefined;
  const trusted = headers.filter(([name]) => !PROXY_HEADER.test(name));
  for (const [name, value] of Object.entries({ for: ip, proto: protocol, host })) {
    if (value !== undefined) trusted.push([`x-forwarded-${name}`, value]);
  }
  return trusted;
}
