/**
 * The HTTP listen address.
 *
 * @module
 */

/** A host and a port. */
export interface HttpAddress {
  /** An IP address or a host name. */
  readonly host: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** Whether to listen on every IPv6 address too, if the system has IPv6. `host` is then `0.0.0.0`. */
  readonly isDualStack?: boolean;
}

/** Loopback, on the port that leader-elector clients expect. */
export const DEFAULT_HTTP: HttpAddress = { host: "127.0.0.1", port: 4040 };

/**
 * Parses `127.0.0.1:4040`, `[::1]:4040`, `4040` (loopback) or the Go-style `:4040` (all IPv4 and IPv6 addresses).
 * Throws a TypeError or RangeError for anything else.
 */
export function parseHttpAddress(text: string): HttpAddress {
  const [, ipv6, name, digits] = /^(?:(?:\[([0-9a-f:.]+)\]|([^:[\]\s/]*)):)?([0-9]{1,5})$/iu.exec(text) ?? [];
  if (digits === undefined) {
    throw new TypeError(`An HTTP address must look like "127.0.0.1:4040", got ${JSON.stringify(text)}`);
  }
  const port = Number(digits);
  if (port > 65_535) throw new RangeError(`The port of an HTTP address must be at most 65535, got ${port}`);
  if (ipv6 === undefined && name === undefined) return { host: DEFAULT_HTTP.host, port };
  const host = ipv6 ?? name;
  return host ? { host, port } : { host: "0.0.0.0", port, isDualStack: true };
}

/** Formats the address for display and URLs. */
export function formatHttpAddress({ host, port }: HttpAddress): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Marks a request for `/state` from a client that does no work, so that no hand-over waits for it. */
export const WATCHER_HEADER = "democracy-watcher";
