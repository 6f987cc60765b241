/**
 * The `X-Forwarded-*` headers of a forwarded request. An application that trusts its replicas as proxies believes those
 * headers on the leader. So a follower must pass on only what its own framework believes, or a client could forge them.
 *
 * Appending the client's address, as other proxies do, would not protect the host and the scheme. It would also give a
 * wrong address to an application that counts its proxies.
 *
 * @module
 */

import type { HeaderList, Incoming } from "./message.ts";

/** What Express and Fastify say about a request. Each works it out from the headers only for a client that it trusts. */
interface FrameworkRequest {
  readonly socket?: { readonly remoteAddress?: string };
  /** The addresses that it believes. Fastify includes the connection's, and has the list only with `trustProxy`. */
  readonly ips?: readonly string[];
  readonly protocol?: string;
  readonly hostname?: string;
  /** With the port. NestJS on Fastify lacks it, and Express 4 prints a warning when it is read. */
  readonly host?: string;
  /** Only Express has it. */
  readonly app?: { enabled?(setting: string): boolean };
}

/** Returns what the leader's framework needs to get the same address, scheme and host as this member's. */
export function asBelieved(headers: HeaderList, request: FrameworkRequest): Pick<Incoming, "headers" | "scheme"> {
  // Without that setting, the framework ignores the headers on the leader too, and other code may need them.
  const trustsProxies = request.app?.enabled?.("trust proxy") ?? request.ips !== undefined;
  if (!trustsProxies) return { headers };
  const { protocol: scheme, socket: { remoteAddress: address } = {} } = request;
  // An address comes from the header, so the client is a trusted proxy. Applications may redefine `ip`.
  if (request.ips?.some((believed) => believed !== address)) return { headers, scheme };
  const valueOf = (wanted: string): string | undefined => headers.find(([name]) => name.toLowerCase() === wanted)?.[1];
  const host = valueOf("x-forwarded-host");
  const values = {
    for: address,
    proto: valueOf("x-forwarded-proto") && scheme,
    host: host !== undefined && believesHost(request, host, valueOf("host")) ? host : undefined,
  };
  const believed = headers.filter(([name]) => !/^x-forwarded-(?:for|proto|host)$/iu.test(name));
  for (const [name, value] of Object.entries(values)) if (value) believed.push([`x-forwarded-${name}`, value]);
  return { headers: believed, scheme };
}

/** Whether the framework takes the host from `X-Forwarded-Host`, or would get the same from `Host`. */
function believesHost(request: FrameworkRequest, forwarded: string, direct: string | undefined): boolean {
  const hasName = (host: string | undefined): boolean => `${host}:`.startsWith(`${request.hostname}:`);
  if (!request.hostname) return false;
  if (forwarded === direct || !hasName(direct)) return true;
  return hasName(forwarded) && request.host === forwarded;
}
