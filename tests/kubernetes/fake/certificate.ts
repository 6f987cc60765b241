/**
 * Generates a certificate for loopback, so the tests need no committed key and no external tool.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { generateKeyPairSync, sign } from "node:crypto";

/** A PEM-encoded certificate and key. */
export interface Certificate {
  readonly certificate: string;
  readonly key: string;
}

/** Implements the subset of the Distinguished Encoding Rules (X.690) that a certificate needs. */
function der(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(contents);
  const { length } = body;
  const prefix = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...prefix]), body]);
}

const sequence = (...contents: readonly Uint8Array[]) => der(0x30, ...contents);
const text = (tag: number, value: string) => der(tag, Buffer.from(value));
const hex = (value: string) => Buffer.from(value, "hex");

const ECDSA_WITH_SHA256 = sequence(hex("06082a8648ce3d040302"));
const COMMON_NAME = hex("0603550403");
const SUBJECT_ALT_NAME = hex("0603551d11");
const BASIC_CONSTRAINTS = hex("0603551d13");
const TRUE = hex("0101ff");

/** An authority that can sign certificates. */
export interface Authority extends Certificate {
  readonly name: string;
}

/** Creates a certificate for 127.0.0.1 and `::<ipv6>`. Without an issuer, it is self-signed. */
export function makeCertificate(ipv6 = 1, issuer?: Authority): Certificate {
  const addresses = sequence(der(0x87, Buffer.from([127, 0, 0, 1])), der(0x87, Buffer.alloc(15), Buffer.from([ipv6])));
  return issue("fake-api-server", sequence(SUBJECT_ALT_NAME, der(0x04, addresses)), issuer);
}

/** Creates an intermediate authority, or a root if it has no issuer. */
export function makeAuthority(name: string, issuer?: Authority): Authority {
  return { name, ...issue(name, sequence(BASIC_CONSTRAINTS, TRUE, der(0x04, sequence(TRUE))), issuer) };
}

function nameOf(commonName: string): Buffer {
  return sequence(der(0x31, sequence(COMMON_NAME, text(0x0c, commonName))));
}

/** Creates a certificate (RFC 5280) that is valid from 2020 through 2049. */
function issue(name: string, extension: Buffer, issuer: Authority | undefined): Certificate {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
  const validity = sequence(text(0x17, "200101000000Z"), text(0x17, "491231235959Z"));
  const body = sequence(
    der(0xa0, hex("020102")),
    hex("020101"),
    ECDSA_WITH_SHA256,
    nameOf(issuer?.name ?? name),
    validity,
    nameOf(name),
    publicKey.export({ type: "spki", format: "der" }),
    der(0xa3, sequence(extension)),
  );
  const signature = der(0x03, Buffer.from([0]), sign("sha256", body, issuer?.key ?? privateKey));
  const lines = sequence(body, ECDSA_WITH_SHA256, signature).toString("base64").replace(/.{64}(?!$)/g, "$&\n");
  return {
    certificate: `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}
