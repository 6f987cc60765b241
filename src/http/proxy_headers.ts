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
  /** The addresses that it believes. Fastify includes the connection's, and has the list only with `trustProxy`. */
  readonly ips?: readonly string[];
  readonly protocol?: string;
  readonly hostname?: string;
  /** Only Express has it. */
  readonly app?: { enabled?(setting: string): boolean };
}

/** Returns the headers from which the leader's framework gets the same address, scheme and host as this member's. */
export function withTrustedProxyHeaders(headers: HeaderList, request: FrameworkRequest): HeaderList {
  // Without that setting, the framework ignores the headers on the leader too, and other code may need them.
  const trustsProxies = request.app?.enabled?.("trust proxy") ?? request.ips !== undefined;
  if (!trustsProxies) return headers;
  const address = request.socket?.remoteAddress;
  // An address comes from the header, so the client is a trusted proxy. Applications may redefine `ip`.
  if (request.ips?.some((believed) => believed !== address)) return headers;
  const { protocol, hostname } = request;
  const trusted = headers.filter(([name, value]) => {
    if (/^x-forwarded-host$/iu.test(name)) return value.replace(/:\d+$/u, "") === hostname;
    return !/^x-forwarded-(?:for|proto)$/iu.test(name);
  });
  if (address !== undefined) trusted.push(["x-forwarded-for", address]);
  // An application may redirect on "http", but serve a caller that sends no such header.
  const needsScheme = protocol !== "http" || headers.some(([name]) => /^x-forwarded-proto$/iu.test(name));
  if (needsScheme && protocol !== undefined) trusted.push(["x-forwarded-proto", protocol]);
  return trusted;
}
