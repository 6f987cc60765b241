import { Buffer } from "node:buffer";
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import * as fc from "fast-check";
import { secretsIn, secretsOfFile } from "../../src/options/secret_text.ts";
import { textOfFile } from "../../src/options/text_file.ts";
import { temporaryFolder } from "../repository_copy.ts";

const NEW = "correct-horse-battery-staple-0123";
const OLD = "//OLD+base64/may/begin/with/slashes=";

function read(bytes) {
  const path = Deno.makeTempFileSync();
  try {
    Deno.writeFileSync(path, Buffer.from(bytes));
    return secretsOfFile(path);
  } finally {
    Deno.removeSync(path);
  }
}

Deno.test("a secret file gives the same keys in every encoding that it declares", () => {
  const text = `# Schlüssel\r\n${NEW}é\r\n\r\n${OLD} \r\n`;
  const utf16 = () => Buffer.from(`\uFEFF${text}`, "utf16le");
  for (const bytes of [text, `\uFEFF${text}`, utf16(), utf16().swap16()]) assertEquals(read(bytes), [`${NEW}é`, OLD]);
});

Deno.test("a secret file in an undeclared or mixed encoding adds no key", () => {
  const utf16 = (text) => Buffer.from(text, "utf16le");
  assertThrows(() => read(utf16(`${NEW}\r\n`)), TypeError, "it is not UTF-8 text");
  assertThrows(() => read(Buffer.concat([Buffer.from(`${NEW}\n`), utf16(`${OLD}\r\n`)])), TypeError, "line 3 of");
});

Deno.test("a binary secret gives the key that Buffer's decoding gives, after any byte order mark", async () => {
  const keyOf = (text) => new TextEncoder().encode(text);
  const decoders = [
    [[], (bytes) => bytes.toString()],
    [[0xef, 0xbb, 0xbf], (bytes) => bytes.toString()],
    [[0xff, 0xfe], (bytes) => bytes.toString("utf16le")],
    [[0xfe, 0xff], (bytes) => bytes.swap16().toString("utf16le")],
  ];
  // These bytes make surrogates, marks, and sequences that are too long or cut short.
  const byte = fc.oneof(
    fc.nat(255),
    fc.constantFrom(0, 0x80, 0xbb, 0xbf, 0xc0, 0xd8, 0xdc, 0xed, 0xef, 0xf4, 0xfe, 0xff),
  );
  using folder = temporaryFolder();
  await fc.assert(
    fc.property(fc.constantFrom(...decoders), fc.array(fc.tuple(byte, byte)), ([mark, decode], pairs) => {
      const body = [0x41, 0x41, ...pairs.flat()];
      Deno.writeFileSync(`${folder.cwd}/secret`, Uint8Array.of(...mark, ...body));
      assertEquals(keyOf(textOfFile(`${folder.cwd}/secret`, "it")), keyOf(decode(Buffer.from(body))));
    }),
    { numRuns: 500 },
  );
});

Deno.test("a file in UTF-16 that is cut off within a character gives a wrong key", () => {
  const whole = Buffer.from(`\uFEFF${NEW}`, "utf16le");
  assertEquals(read(whole.subarray(0, -1)), [`${NEW.slice(0, -1)}\uFFFD`]);
});

Deno.test("a comment beside another line is no key", () => {
  for (const comment of ["# production secret", "  # indented", `# ${OLD}`, "#\ttab", "## Title", "#", "#########"]) {
    assertEquals(secretsIn(`${comment}\n${NEW}\n${comment}\n(unsealed)`, "X"), [NEW, null], comment);
  }
});

Deno.test("a template whose value is empty is refused, unless its comment is marked as the secret", () => {
  for (const text of ["# production secret\n\n", "#", "# the secret\n# goes here\n"]) {
    assertThrows(() => read(text), TypeError, "only a comment");
    assertThrows(() => secretsIn(text, "DEMOCRACY_SECRET"), TypeError, "DEMOCRACY_SECRET has only a comment");
  }
  assertEquals(read("(secret) # two words\n"), ["# two words"]);
});

Deno.test("a lone line that is no comment is the key, whatever it looks like", () => {
  for (const line of ["#abc", "# x9$Lk2@pQ7zR4!vB8nM", `"${NEW}"`, `  ${NEW}`, "***"]) {
    assertEquals(read(`\n${line}\n`), [line]);
  }
  assertEquals(read([0x41, 0x00, 0xff, 0x42]), ["A\0\uFFFDB"]);
});

Deno.test("an ambiguous line is refused by its number, unless it is marked as a secret", () => {
  const lines = [
    ...[`#${OLD}`, "#comment without a space", "// a comment of another kind", "; a comment of another kind"],
    ...["Unsealed", " (unsealed)", "production secrets:", "[production secrets]", "-----BEGIN PRIVATE KEY-----"],
    ...["//rotated in May 2026", "Rotated on 2026-05-01:", "[production-eu-west-1]", "# x9$Lk2@pQ7zR4!vB8nM"],
    ...["-=".repeat(12), "---", "}", "=".repeat(40), "\0", "a\0b"],
  ];
  for (const line of lines) {
    const { message } = assertThrows(() => secretsIn(`${NEW}\n\n${line}\n`, "X"), TypeError);
    assertStringIncludes(message, "line 3 of X", line);
    assertEquals([message.includes(NEW), message.includes(OLD)], [false, false]);
    assertEquals(secretsIn(`${NEW}\n(secret) ${line}\n`, "X"), [NEW, line]);
  }
});

Deno.test("a secret file above the limit is refused", () => {
  assertEquals(read(`${NEW}\n`.padEnd(2 ** 18)), [NEW]);
  assertThrows(() => read(`${NEW}\n`.padEnd(2 ** 18 + 1)), TypeError, "exceeds the limit of 256 KiB");
});
