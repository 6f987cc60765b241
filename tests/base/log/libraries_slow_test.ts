// deno-lint-ignore-file no-import-prefix
import { configure, getJsonLinesFormatter, getLogger, reset } from "@logtape/logtape";
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { Writable } from "node:stream";
import pino from "npm:pino@10";
import winston from "npm:winston@3";
import { schedule } from "../../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";

/** The specifier of @std/log, which only JSR has. */
const STD_LOG = Deno.env.get("STD_LOG");
/** Each library has a syntax for placeholders. */
const JOB = "100%s {sync}";

async function configureLogTape(keep) {
  const memory = (record) => {
    const { level, message, properties } = JSON.parse(getJsonLinesFormatter()(record));
    keep({ level, message, ...properties });
  };
  const loggers = [{ category: [], sinks: ["memory"] }, { category: "logtape", lowestLevel: "error" }];
  await configure({ sinks: { memory }, loggers });
}

function pinoTo(keep) {
  const options = { messageKey: "message", formatters: { level: (level) => ({ level }) } };
  return pino(options, { write: (line) => keep(JSON.parse(line)) });
}

function wrappedPino(keep, properties) {
  const inner = pinoTo(keep);
  const methods = ["debug", "info", "warn", "error"].map((level) => [level, inner[level].bind(inner)]);
  return { ...properties, ...Object.fromEntries(methods) };
}

/** Each returns a logger that writes JSON, and passes each line to `keep` as one flat object. */
const LIBRARIES = {
  "a child of pino, as Fastify has": (keep) => pinoTo(keep).child({ app: "shop" }),
  // The nightly tests have the real wrappers.
  "a wrapper of pino, as nestjs-pino has": (keep) => wrappedPino(keep, { errorKey: "err", contextName: "context" }),
  "a wrapper of pino, as AdonisJS has": (keep) => wrappedPino(keep, { pino: {}, pinoVersion: "10" }),
  "a child of winston": (keep) => {
    const stream = new Writable({ write: (line, _, done) => (keep(JSON.parse(line)), done()) });
    const format = winston.format.combine(winston.format.splat(), winston.format.json());
    return winston.createLogger({ format, transports: [new winston.transports.Stream({ stream })] }).child({});
  },
  "LogTape as the default": configureLogTape,
  "a logger of LogTape": (keep) => configureLogTape(keep).then(() => getLogger("shop")),
  "a custom logger": (keep) => {
    const to = (level) => (message, fields) => keep(JSON.parse(JSON.stringify({ level, message, ...fields })));
    return { debug() {}, info: to("info"), warn: to("warn"), error: to("error") };
  },
  "@std/log": STD_LOG && (async (keep) => {
    const { BaseHandler, formatters, Logger } = await import(STD_LOG);
    const handler = new BaseHandler("INFO", { formatter: formatters.jsonFormatter });
    handler.log = (line) => keep({ ...JSON.parse(line), ...JSON.parse(line).args });
    return new Logger("shop", "INFO", { handlers: [handler] });
  }),
};

function callPartner() {
  const error = Object.assign(new Error("fetch failed", { cause: new Error("refused by https://u:hunter2@partner") }), {
    request: { authorization: "hunter2" },
  });
  throw error.request.error = error;
}

for (const [name, create] of Object.entries(LIBRARIES)) {
  const skip = create ? "" : " (skipped: it needs JSR, and STD_LOG=jsr:@std/log)";
  Deno.test(`each run has a line with fields, with ${name}${skip}`, { ignore: !create }, async () => {
    const [lines, firings] = [[], []];
    try {
      await using fake = new FakeDemocracy({ id: "m1", logger: await create((line) => lines.push(line)) });
      schedule(fake, JOB, "* * * * *", ({ at }) => firings.push(at.toISOString()) === 1 && callPartner());
      await fake.advance(120_000);
    } finally {
      await reset();
    }
    assertEquals(lines.filter(({ event, member }) => !event || member !== "m1"), []);
    const runs = lines.filter(({ event }) => event.startsWith("run-") && event !== "run-started");
    assertEquals(runs.map(({ level, event, job, at, attempt }) => [level.toLowerCase(), event, job, at, attempt]), [
      ["warn", "run-failed", JOB, firings[0], 1],
      ["info", "run-succeeded", JOB, firings[1], 1],
    ]);
    for (const { message, duration } of runs) {
      assertStringIncludes(message, `The job "${JOB}" has`);
      assert(duration >= 0);
    }
    assertMatch(JSON.stringify(runs[0].err), /fetch failed.*refused/su);
    assertStringIncludes(JSON.stringify(runs[0]), "at callPartner");
    // LogTape formats and redacts the error itself.
    if (name.includes("LogTape")) return;
    assertEquals([runs[0].err.type, JSON.stringify(runs[0]).includes("hunter2")], ["Error", false]);
  });
}
