import { assertEquals, assertNotEquals } from "@std/assert";
import { siphash, type SipKey } from "../../src/core/util/siphash.ts";

/** The key 00 01 02 ... 0f from the paper. Each half is little-endian. */
const KEY: SipKey = [0x03020100, 0x07060504, 0x0b0a0908, 0x0f0e0d0c];

/**
 * The hashes of the first n bytes of 00 01 02 ..., as integers. Taken from `vectors_sip64` in the reference
 * implementation.
 */
const VECTORS: readonly string[] = [
  ...["726fdb47dd0e0e31", "74f839c593dc67fd", "0d6c8009d9a94f5a", "85676696d7fb7e2d", "cf2794e0277187b7"],
  ...["18765564cd99a68d", "cbc9466e58fee3ce", "ab0200f58b01d137", "93f5f5799a932462", "9e0082df0ba9e4b0"],
  ...["7a5dbbc594ddb9f3", "f4b32f46226bada7", "751e8fbc860ee5fb", "14ea5627c0843d90", "f723ca908e7af2ee"],
  ...["a129ca6149be45e5"],
];

Deno.test("SipHash-2-4 matches the reference vectors", () => {
  for (const [length, expected] of VECTORS.entries()) {
    const bytes = Uint8Array.from({ length }, (_, byte) => byte);
    assertEquals(siphash(KEY, bytes), expected, `${length} bytes`);
  }
});

Deno.test("a different key gives a different hash", () => {
  const bytes = new Uint8Array(20);
  for (let word = 0; word < 4; word++) {
    const other = KEY.map((value, index) => index === word ? value ^ 1 : value) as unknown as SipKey;
    assertNotEquals(siphash(other, bytes), siphash(KEY, bytes), `word ${word}`);
  }
});
