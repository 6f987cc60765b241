/**
 * Trusts each certificate authority in a pod's `ca.crt`, as client-go does. By default, Node and Bun trust only a chain
 * that ends in a root, but a cluster's authority may be an intermediate one.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import process from "node:process";

/** Options of a TLS connection. */
export interface Trust {
  readonly ca: string;
  readonly allowPartialTrustChain?: true;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/gu;
/**
 * OpenSSL's trust settings for "may identify servers", in DER. These are the bytes that `openssl x509 -addtrust
 * serverAuth` appends to a certificate.
 */
const TRUSTED_FOR_SERVERS = Buffer.from("300c300a06082b06010505070301", "hex");

/** Returns the options that accept a server only if one of the authorities in this PEM text has signed it. */
export function trustIn(ca: string): Trust {
  return lacksPartialChains() ? { ca: ca.replace(CERTIFICATE, markTrusted) } : { ca, allowPartialTrustChain: true };
}

/** `allowPartialTrustChain` came with Node 20.18 and 22.9. Deno and Bun also report a version of Node. */
function lacksPartialChains(): boolean {
  const { versions } = process;
  if ("deno" in versions || "bun" in versions) return false;
  const [major = 0, minor = 0] = versions.node.split(".").map(Number);
  return major === 20 ? minor < 18 : major === 21 || (major === 22 && minor < 9);
}

/**
 * Rewrites a certificate as a PEM "TRUSTED CERTIFICATE". OpenSSL accepts a chain that ends at such a certificate even
 * if it is not a root. Node reads this format, but Deno and Bun do not.
 */
function markTrusted(_pem: string, base64: string): string {
  const marked = Buffer.concat([Buffer.from(base64, "base64"), TRUSTED_FOR_SERVERS]).toString("base64");
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${marked.replace(/.{1,64}/gu, "$&\n")}-----END TRUSTED CERTIFICATE-----`;
}
