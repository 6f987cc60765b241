import { Buffer } from "node:buffer";
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { secretsIn, secretsOfFile } from "../../src/options/secret_text.ts";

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
  assertThrows(() => read(utf16(`\uFEFF${NEW}\r\n`).subarray(0, -1)), TypeError, "cut off or mixes encodings");
});

Deno.test("a comment beside another line is no key", () => {
  for (const comment of ["# production secret", "  # indented", `# ${OLD}`, "#\ttab", "## Title", "#", "#########"]) {
    assertEquals(secretsIn(`${comment}\n${NEW}\n${comment}\n(unsealed)`, "X"), [NEW, null], comment);
  }
  assertThrows(() => read("# the secret\n# goes here\n"), TypeError, "has no secret");
});

Deno.test("the only line is the key, whatever it looks like", () => {
  for (const line of ["#abc", "# two words", `"${NEW}"`, `  ${NEW}`, "***"]) assertEquals(read(`\n${line}\n`), [line]);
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
