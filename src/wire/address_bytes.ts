/**
 * The wire format of an address: the family (4 or 6), the IP address bytes and the port. Decoding always yields the one
 * canonical spelling of an address, so a member never appears under two spellings.
 *
 * @module
 */

import { canonicalAddress, canonicalHost, formatAddress, IPV6_GROUPS, isUnicast } from "../base/address.ts";
import { remember } from "../base/remembered.ts";
import { LIMITS } from "../base/limits.ts";
import { ByteReader, type ByteWriter } from "./bytes.ts";
import { Interned } from "./interned.ts";

const remembered = new Map<string, Uint8Array>();
const known = new Interned();
/** Encoded size by family, including the family byte. */
const IP_ADDRESS_BYTES = { 4: 1 + 4 + 2, 6: 1 + 16 + 2 } as const;

/** Writes a canonical unicast `ip:port`. Throws a RangeError for anything else, which is a caller bug. */
export function writeAddress(writer: ByteWriter, address: string, name: string): void {
  writer.raw(
    remembered.get(address) ?? remember(remembered, LIMITS.encodedAddresses, address, addressBytes(address, name)),
  );
}

/** Writes an address, or a single zero byte if `address` is the empty string. */
export function writeAddressOrNone(writer: ByteWriter, address: string, name: string): void {
  if (address === "") writer.u8(0);
  else writeAddress(writer, address, name);
}

function addressBytes(address: string, name: string): Uint8Array {
  const colon = address.lastIndexOf(":");
  const kind = address.startsWith("[") ? "ipv6" : "ipv4";
  const host = kind === "ipv6" ? address.slice(1, colon - 1) : address.slice(0, colon);
  const port = Number(address.slice(colon + 1));
  if (canonicalAddress(address) !== address || !isUnicast({ host, port, kind })) {
    throw new RangeError(
      `Cannot encode "${name}": must be a canonical ip:port of one interface, got ${JSON.stringify(address)}`,
    );
  }
  if (kind === "ipv4") return Uint8Array.from([4, ...host.split(".").map(Number), port >> 8, port & 255]);
  const groups = expand(host).flatMap((group) => [group >> 8, group & 255]);
  return Uint8Array.from([6, ...groups, port >> 8, port & 255]);
}

function expand(host: string): number[] {
  const [left = [], right = []] = host.split("::").map((half) =>
    half === "" ? [] : half.split(":").map((group) => Number.parseInt(group, 16))
  );
  return [...left, ...new Array<number>(IPV6_GROUPS - left.length - right.length).fill(0), ...right];
}

/**
 * Reads an address as a canonical `ip:port`. Rejects port 0, wildcards and group addresses, because they do not
 * identify a single endpoint.
 */
export function readAddress(reader: ByteReader): string {
  return readFamily(reader, reader.peek());
}

/** Reads what {@linkcode writeAddressOrNone} wrote. */
export function readAddressOrNone(reader: ByteReader): string {
  const family = reader.peek();
  if (family !== 0) return readFamily(reader, family);
  reader.u8();
  return "";
}

function readFamily(reader: ByteReader, family: number): string {
  if (family === 4 || family === 6) return reader.interned(known, IP_ADDRESS_BYTES[family], addressOf) ?? "";
  reader.fail();
  return "";
}

function addressOf(bytes: Uint8Array): string | undefined {
  const reader = new ByteReader(bytes);
  const kind = reader.u8() === 6 ? "ipv6" : "ipv4";
  let host = "";
  if (kind === "ipv4") {
    host = `${reader.u8()}.${reader.u8()}.${reader.u8()}.${reader.u8()}`;
  } else {
    const groups: string[] = [];
    for (let index = 0; index < IPV6_GROUPS; index++) groups.push(reader.u16().toString(16));
    const canonical = canonicalHost(groups.join(":"));
    // Refuse an IPv4-mapped address (`::ffff:a.b.c.d`), which would give an IPv4 address a second encoding.
    if (canonical?.kind !== "ipv6") return undefined;
    host = canonical.host;
  }
  const address = { host, port: reader.u16(), kind } as const;
  return address.port === 0 || !isUnicast(address) ? undefined : formatAddress(address);
}
