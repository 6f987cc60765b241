import { configure, getConsoleSink, reset } from "@logtape/logtape";
import { assertEquals } from "@std/assert";
import { format } from "node:util";
import { logTo } from "../../src/base/log/journal.ts";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

function connect(): Error {
  return new RangeError("no route");
}

function migrate(): never {
  throw new Error("no table", { cause: connect() });
}

const warningTo = (warn) => ({ debug() {}, info() {}, warn, error() {} });

/** Each returns a logger that prints to `console.warn`. */
const LOGGERS = {
  "the default logger": () => undefined,
  "the console": () => console,
  "a logger that prints only the message": () => warningTo((text) => console.warn(text)),
  "a logger that adds an error's stack": () => warningTo((text, { err }) => console.warn(text, err?.stack ?? "")),
  async LogTape() {
    const loggers = [{ category: "democracy", sinks: ["console"] }, { category: ["logtape", "meta"], sinks: [] }];
    await configure({ sinks: { console: getConsoleSink() }, loggers: loggers.map(warningsOnly) });
  },
};

function warningsOnly(logger) {
  return { ...logger, lowestLevel: "warning" };
}

for (const [name, create] of Object.entries(LOGGERS)) {
  Deno.test(`a failed run's stack and cause appear once with ${name}`, async () => {
    const [printed, { warn }] = [[], console];
    console.warn = (...all) => printed.push(format(...all));
    try {
      await using fake = new FakeDemocracy({ logger: await create() });
      await runOnce(fake, "once", ({ attempt }) => attempt === 1 && migrate());
      schedule(fake, "often", "* * * * *", migrate);
      await fake.advance(60_000);
    } finally {
      console.warn = warn;
      await reset();
    }
    const parts = ["Error: no table", "RangeError: no route", "at connect "];
    const counts = printed.map((text) => parts.map((part) => text.split(part).length - 1));
    assertEquals(counts, [[1, 1, 1], [1, 1, 1]], printed.join("\n"));
    assertEquals(printed.map((text) => /no table\n +at migrate /u.test(text)), [true, true], printed.join("\n"));
  });
}

Deno.test("a stack is escaped, and a failure or a cause may be anything", () => {
  const printed = [];
  const log = logTo(warningTo((text) => printed.push(text)));
  const loop = new Error("one\n    at forged\x1b");
  loop.stack = `Error: ${loop.message}\n    at real\x1b`;
  loop.cause = loop;
  const bare = Object.assign(new Error("two", { cause: { code: 7 } }), { stack: undefined });
  for (const failure of [loop, bare, "three"]) log("warn", "run-failed", "Failed", { err: failure });
  assertEquals(printed, [
    "Failed: Error: one at forged\\u001b\n    at real\\u001b",
    "Failed: Error: two\n  caused by { code: 7 }",
    "Failed: three",
  ]);
});
