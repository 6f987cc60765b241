import { assert, assertEquals, assertThrows } from "@std/assert";
import * as fc from "fast-check";
import { Democracy } from "../../mod.ts";
import { describe } from "../../src/base/errors.ts";
import { isMessageName } from "../../src/base/message_name.ts";
import { logTo } from "../../src/base/log/journal.ts";
import type { Logger } from "../../src/base/logger.ts";
import { type Options, resolveOptions } from "../../src/options/options.ts";
import { escapeUnprintable, isPrintable } from "../../src/base/printable.ts";
import { collecting } from "../../support/harness/logged.ts";
import { quiet } from "../../support/harness/members.ts";

const PRINTABLE = ["", "m1", "größte Müllabfuhr", "日本 語", "🗑️", "a\u0301", "{}<>&\"'\\"];
const UNPRINTABLE = [
  "\0",
  "two\nlines",
  "two\rlines",
  "\t",
  "\x1b[2J",
  "\x7f",
  "\x9b2J",
  "\u0085",
  "soft\u00adhyphen",
  "zero\u200bwidth",
  "joined\u200dtogether",
  "\u202eevil",
  "\u2066isolated\u2069",
  "\u2028",
  "\u2029",
  "\ufeffmarked",
  "\u{e0041}tagged",
  "\ud800half",
  "half\udfff",
];

Deno.test("control and invisible characters are not printable", () => {
  for (const text of PRINTABLE) assert(isPrintable(text), JSON.stringify(text));
  for (const text of UNPRINTABLE) assert(!isPrintable(text), JSON.stringify(text));
});

Deno.test("escaping makes text printable, and preserves printable text and the meaning of JSON", async () => {
  for (const text of PRINTABLE) assertEquals(escapeUnprintable(text), text);
  assertEquals(escapeUnprintable("m1\x1b[2J\n\u{e0041}"), "m1\\u001b[2J\\u000a\\udb40\\udc41");
  const texts = fc.oneof(fc.string({ unit: "binary" }), fc.constantFrom(...UNPRINTABLE));
  await fc.assert(fc.property(texts, (text) => {
    assert(isPrintable(escapeUnprintable(text)));
    assertEquals(JSON.parse(escapeUnprintable(JSON.stringify(text))), text);
    assert(isPrintable(describe(text)));
  }));
});

Deno.test("ids and cluster, channel and message names must be printable", () => {
  const options: Options = { source: "127.0.0.1:0", peers: [], logger: quiet, broadcast: false };
  const democracy = new Democracy({ ...options, signal: AbortSignal.abort() });
  for (const text of UNPRINTABLE) {
    const wrong: [string, () => unknown][] = [
      ["id", () => resolveOptions({ ...options, id: text })],
      ["cluster", () => resolveOptions({ ...options, cluster: text })],
      ["broadcast", () => resolveOptions({ ...options, broadcast: text })],
      ["channels", () => resolveOptions({ ...options, channels: ["good", text] })],
      ["send", () => democracy.send(text)],
      ["publish", () => democracy.publish(text)],
      ["subscribe", () => democracy.subscribe(text)],
      ["unsubscribe", () => democracy.unsubscribe(text)],
    ];
    for (const [what, act] of wrong) {
      const { message } = assertThrows(act, TypeError, "", what);
      assert(isPrintable(message), `the message of ${what} shows it raw: ${JSON.stringify(message)}`);
    }
    assert(!isMessageName(text), `${JSON.stringify(text)} comes from the network`);
  }
  for (const text of PRINTABLE.slice(1)) {
    assertEquals(resolveOptions({ ...options, id: text, cluster: text, channels: [text] }).settings.id, text);
    assert(isMessageName(text));
  }
});

Deno.test("log messages are escaped; details are left to the logger", () => {
  const logged: unknown[][] = [];
  const method = (level: string) => (...args: unknown[]): void => void logged.push([level, ...args]);
  const logger: Logger = {
    debug: method("debug"),
    info: method("info"),
    warn: method("warn"),
    error: method("error"),
  };
  const detail = { id: "m1\x1b" };
  for (const level of ["debug", "info", "warn", "error"] as const) logTo(logger)(level, "added", "a\x1b[2Jb\n", detail);
  assertEquals(
    logged,
    ["debug", "info", "warn", "error"].map((level) => [level, "a\\u001b[2Jb", { event: "added", ...detail }]),
  );
});

Deno.test("a line break in a logged text or error becomes a space, and no other character can start a line", () => {
  const printed: string[] = [];
  const log = logTo(collecting(printed, ["warn"]));
  log("warn", "witness-failed", "Refused:\r\n\n\t  no table\rx\v\f\u0085\u2028y\n");
  log("warn", "witness-failed", "Refused", { err: new Error("no table\nHINT: create it\n") });
  assertEquals(printed, [
    "Refused: no table x\\u000b\\u000c\\u0085\\u2028y",
    "Refused: Error: no table HINT: create it",
  ]);
});
