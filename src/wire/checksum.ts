/**
 * The checksum of datagrams that are not sealed.
 *
 * @module
 */

const TABLE = /* @__PURE__ */ crcTable();

/**
 * A CRC is linear, so each entry is the XOR of two others. The usual eight steps for each entry would wake V8's
 * optimizing compiler during the import, which costs 3 MB.
 */
function crcTable(): Int32Array {
  const table = new Int32Array(256);
  for (let bit = 128, value = 1; bit > 0; bit >>= 1) {
    value = value & 1 ? (value >>> 1) ^ 0xedb8_8320 : value >>> 1;
    for (let byte = 0; byte < 256; byte += 2 * bit) table[byte + bit] = value ^ (table[byte] ?? 0);
  }
  return table;
}

/**
 * The CRC-32 of IEEE 802.3. UDP's own checksum is optional in IPv4, and misses pairs of flipped bits that
 * this one finds. `node:zlib` has it only since Node 20.15.
 */
export function crc32(bytes: Uint8Array, end: number = bytes.length): number {
  let crc = 0xffff_ffff;
  for (let at = 0; at < end; at++) crc = (TABLE[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}
