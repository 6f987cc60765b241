/**
 * The programs of a service before and after it moves in. The latter are built around the blocks of
 * docs/frameworks/moving-in.md.
 *
 * @module
 */

import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { withPattern } from "../project.ts";

/** The sources of two releases. */
export interface Move {
  readonly old: string;
  readonly recipe: string;
}

/** What all but NestJS need. */
export const PACKAGES = ["node-cron", "pg", "redlock@5.0.0-beta.2", "ioredis"];

/** A starved member must not lose its lease, because a lost run is rightly repeated. */
const OPTIONS = `import { Democracy } from "@polis/democracy";
  import { local } from "@polis/democracy/witness";
  const options = { ...local(process.env.CLUSTER), timeout: 15_000, stallTimeout: 120_000 };`;

const MEMBER = `${OPTIONS}
  const democracy = new Democracy(options);
  democracy.ready.then(() => log("up"));`;

/**
 * No test can foresee when a starved rollout ends, so `MOVED_AT` stays in the future until it has. A slow claim can
 * begin its run after the pause, so a triggered run, which comes last, stands for the recipe's wait.
 */
const OPERATOR = `import { jobAdmin, jobsOf } from "@polis/democracy/jobs";
  MOVED_AT.setFullYear(9999);
  process.on("SIGHUP", () => MOVED_AT.setTime(Date.now()));
  let pausedAt = 0;
  process.on("SIGUSR2", async () => {
    pausedAt = Infinity;
    await jobAdmin(democracy).pause("report");
    pausedAt = Date.now();
    await jobAdmin(democracy).trigger("report");
  });
  setInterval(() => {
    const [{ last, isPaused } = {}] = jobsOf(democracy);
    if (last?.outcome === "succeeded") log(isPaused && last.at >= pausedAt ? "paused" : "passed", last.at);
  }, 100).unref();`;

const EXITS = 'process.on("SIGTERM", () => { log("ended"); process.exit(); });';

export const NODE_CRON: Move = {
  old: `import cron from "node-cron"; ${EXITS}
    cron.schedule("* * * * * *", ({ date }) => sendReport(new Date(date).setMilliseconds(0)));`,
  recipe: MEMBER + withPattern(await docBlock("js", "// In place of cron.schedule")) + OPERATOR,
};

const nestApplication = (module: string, method: string): string =>
  `import { Injectable, Module } from "@nestjs/common";
  import { NestFactory } from "@nestjs/core";
  @Injectable() class Reports { ${method} }
  @Module({ imports: [${module}], providers: [Reports] }) class AppModule {}
  const app = await NestFactory.createApplicationContext(AppModule, { logger: false });`;

const scheduled = withPattern(await docBlock("ts", "// In place of @Cron"));

/** In TypeScript. */
export const NEST: Move = {
  old: `import { Cron, ScheduleModule } from "@nestjs/schedule"; ${EXITS}
    ${
    nestApplication(
      "ScheduleModule.forRoot()",
      '@Cron("* * * * * *") report() { return sendReport(new Date().setMilliseconds(0)); }',
    )
  }`,
  recipe: `import { DemocracyModule, Scheduled } from "@polis/democracy/nestjs"; ${OPTIONS}
    const MOVED_AT = new Date("9999");
    ${nestApplication("DemocracyModule.forRoot(options)", scheduled)}
    const democracy = app.get(Democracy);
    ${OPERATOR} log("up");`,
};

const STOPS = 'const stop = new AbortController(); process.on("SIGTERM", () => stop.abort());';

const LOGS_REFUSALS = `const { query } = pg.Client.prototype;
  pg.Client.prototype.query = async function (text) {
    const result = await query.call(this, text);
    if (!result.rows[0].held) log("refused");
    return result;
  };`;

export const ADVISORY_LOCK: Move = {
  old: `import pg from "pg"; import { setTimeout as sleep } from "node:timers/promises"; ${STOPS} ${LOGS_REFUSALS}
    const client = new pg.Client(process.env.DATABASE_URL);
    await client.connect();
    while (!(await client.query("SELECT pg_try_advisory_lock(42) AS held")).rows[0].held) await sleep(50);
    await relay(stop.signal);
    await client.end();`,
  recipe: MEMBER + LOGS_REFUSALS + await docBlock("js", "// With Postgres's advisory lock"),
};

const REDLOCK_CLIENT = `import Redis from "ioredis"; import Redlock from "redlock";
  const redlock = new Redlock([new Redis(process.env.DATABASE_URL)], { automaticExtensionThreshold: 29_000 });
  redlock.on("error", () => log("refused"));`;

export const REDLOCK: Move = {
  old: `${REDLOCK_CLIENT} ${STOPS}
    await redlock.using(["relay"], 30_000, { retryCount: -1 }, () => relay(stop.signal));
    await redlock.quit();`,
  recipe: MEMBER + REDLOCK_CLIENT + await docBlock("js", "// With redlock"),
};

/** The release of the second rollout. */
export const WITHOUT_LOCK = `${MEMBER} await democracy.whileLeading(({ signal }) => relay(signal));`;
