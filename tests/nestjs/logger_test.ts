import { ConsoleLogger, Logger } from "@nestjs/common";
import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { schedule } from "../../src/jobs/mod.ts";
import { nestLogger } from "../../src/nestjs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

class Recording extends ConsoleLogger {
  entries = [];
  printMessages(messages, context, level) {
    this.entries.push(...messages.map((message) => ({ level, context, message })));
  }
}

function callPartner() {
  throw new Error("fetch failed", { cause: new Error("refused by https://u:hunter2@partner") });
}

async function failEverywhere(logger) {
  await using fake = new FakeDemocracy({ logger });
  schedule(fake, "report", "* * * * *", callPartner);
  await fake.advance(61_000);
  void fake.whileLeading(callPartner);
  await fake.elect();
}

Deno.test("each line is one entry of Nest's Logger, and an error has its stack", async () => {
  const levels = [];
  const to = (level) => () => levels.push(level);
  await failEverywhere({ debug: to("debug"), info: to("log"), warn: to("warn"), error: to("error") });
  const output = new Recording();
  Logger.overrideLogger(output);
  await failEverywhere(nestLogger(new Logger("Jobs")));
  assertEquals(output.entries.map(({ level, context }) => [level, context]), levels.map((level) => [level, "Jobs"]));

  const failures = output.entries.filter(({ level }) => level === "warn").map(({ message }) => message);
  assertEquals(failures.length, 2);
  assertMatch(failures[0], /^The job "report" has failed/);
  assertMatch(failures[1], /^The work of the leader/);
  for (const message of failures) {
    assertMatch(message, /fetch failed[^\n]*\n +at .*callPartner.*caused by Error: refused/s);
    assertEquals(message.match(/fetch failed/g).length, 1);
    assert(!message.includes("hunter2"));
  }
});

Deno.test("a LoggerService needs no method debug", () => {
  const entries = [];
  const keep = (...values) => entries.push(values);
  const logger = nestLogger({ log: keep, warn: keep, error: keep });
  for (const level of ["debug", "info", "warn", "error"]) logger[level](level, { event: "joined" });
  assertEquals(entries, [["info"], ["warn"], ["error"]]);
});

Deno.test("a logger of the wrong kind is refused, with the remedy", () => {
  assertThrows(() => new FakeDemocracy({ logger: new Logger("Jobs") }), TypeError, "in nestLogger()");
  assert(!assertThrows(() => new FakeDemocracy({ logger: {} }), TypeError).message.includes("nestLogger"));
  for (const value of [undefined, "Jobs", { info() {}, warn() {}, error() {} }]) {
    assertThrows(() => nestLogger(value), TypeError, "an object with log, warn and error");
  }
});
