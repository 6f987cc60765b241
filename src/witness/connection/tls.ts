/**
 * Turns the TLS parameters of a URL into the options of a socket.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { optionalVariable } from "../../base/permission.ts";
import type { StoreUrl } from "./store_url.ts";

type UrlParameters = StoreUrl["parameters"];

/** Matches the URL parameters that this module interprets itself, and that are therefore not passed to the drivers. */
export const TLS_PARAMETER = /^(?:ssl\w*|uselibpqcompat)$/u;

const PLAIN_MODES = ["disable", "false", "0"];
/** The modes in which libpq checks the server's certificate only if `sslrootcert` gives an authority. */
const UNCHECKED_MODES = ["allow", "prefer", "require", "no-verify"];

/**
 * Returns the TLS of a Postgres URL: false for none, "prefer" for TLS if the server has it, and undefined if the
 * driver's variables decide.
 *
 * @param isStrict Whether every mode but `no-verify` checks the certificate and the host, as in `pg` 8. Each driver
 * keeps its own meaning, so that a URL neither loses a check nor stops working here.
 */
export function postgresTls(url: StoreUrl, isStrict: boolean): ConnectionOptions | "prefer" | false | undefined {
  const { parameters } = url;
  const mode = modeOf(parameters);
  if (mode === undefined) return undefined;
  if (PLAIN_MODES.includes(mode)) return false;
  const files = filesOf(parameters);
  // Pass the host explicitly. Version 3 of `postgres` would check the certificate of an IP address against "localhost".
  const checked: ConnectionOptions = { ...files, host: bareHost(parameters.host ?? url.host) || undefined };
  if (parameters.sslaccept === "strict") return checked;
  if (isStrict) return mode === "no-verify" ? { ...checked, rejectUnauthorized: false } : checked;
  if (files.ca !== undefined && [...UNCHECKED_MODES, "verify-ca"].includes(mode)) {
    return { ...checked, checkServerIdentity: () => undefined };
  }
  if (!UNCHECKED_MODES.includes(mode)) return checked;
  const isOptional = (mode === "allow" || mode === "prefer") && Object.keys(files).length === 0;
  return isOptional ? "prefer" : { ...checked, rejectUnauthorized: false };
}

/** Returns the TLS of a Redis URL for `host`, which may be another node of its cluster. */
export function redisTls({ scheme, host: first, parameters }: StoreUrl, host: string): ConnectionOptions | undefined {
  if (scheme !== "rediss") return undefined;
  // A Redis Cluster may announce its nodes by IP address, while their certificate has only the URL's host name.
  const servername = [host, bareHost(first)].find((each) => each !== "" && isIP(each) === 0);
  const options: ConnectionOptions = { ...filesOf(parameters), servername };
  return parameters.sslmode === "no-verify" ? { ...options, rejectUnauthorized: false } : options;
}

/** Removes the brackets of an IPv6 address. */
export function bareHost(host: string): string {
  return host.replace(/^\[|\]$/gu, "");
}

function modeOf(parameters: UrlParameters): string | undefined {
  const { sslmode, ssl, sslrootcert, sslcert, sslkey, sslidentity, sslnegotiation, sslaccept } = parameters;
  if (sslrootcert === "system") return "verify-full";
  if (sslmode !== undefined) return sslmode;
  const hasFiles = (sslrootcert ?? sslcert ?? sslkey ?? sslidentity) !== undefined;
  if (!hasFiles && sslnegotiation !== "direct" && sslaccept !== "strict") return ssl;
  // A certificate file, direct negotiation or `sslaccept=strict` turns TLS on. `ssl` and PGSSLMODE can then make the
  // check stricter, but cannot turn TLS off.
  const wanted = ssl ?? optionalVariable("PGSSLMODE") ?? "require";
  return PLAIN_MODES.includes(wanted) || UNCHECKED_MODES.includes(wanted) ? "require" : wanted;
}

/**
 * Reads the certificate and key files that the parameters name. They are read again for each new connection, so that a
 * renewed certificate needs no restart.
 */
export function filesOf({ sslrootcert, sslcert, sslkey, sslidentity, sslpassword }: UrlParameters): ConnectionOptions {
  const files: ConnectionOptions = {};
  // In Prisma's URLs, `sslcert` comes without `sslkey`, and names the certificate authority's file.
  const authority = sslrootcert ?? (sslkey === undefined ? sslcert : undefined);
  if (authority !== undefined && authority !== "system") files.ca = readFileSync(authority, "utf8");
  if (sslcert !== undefined && sslkey !== undefined) {
    files.cert = readFileSync(sslcert, "utf8");
    files.key = readFileSync(sslkey, "utf8");
  }
  if (sslidentity !== undefined) files.pfx = readFileSync(sslidentity);
  if (sslpassword !== undefined) files.passphrase = sslpassword;
  return files;
}
