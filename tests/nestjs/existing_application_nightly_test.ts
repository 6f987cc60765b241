/** An application with TypeORM, Sentry and a seed script, which takes all that concerns the member from the manual. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { rmSync } from "node:fs";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { copyExample } from "../examples.ts";
import { openDatabase } from "../fence/support.ts";
import { Project } from "../package/recipes/project.ts";
import { missingServer, startPostgres } from "../../support/harness/servers.ts";
import { skipIf } from "../tools.ts";

const PACKAGES = [
  ...["common", "core", "platform-express", "typeorm"].map((name) => `@nestjs/${name}`),
  ...["@sentry/nestjs", "typeorm", "pg", "reflect-metadata", "rxjs", "typescript", "@types/node"],
];

/** Sentry's transport keeps the events in memory until it is flushed, or else for 200 ms. */
const INSTRUMENT = `// instrument.mjs
  import * as Sentry from "@sentry/nestjs";
  const pending = [];
  const flush = async () => {
    for (const { exception, extra, tags } of pending.splice(0)) {
      console.log("SENTRY " + JSON.stringify({ message: exception.values.at(-1).value, extra, tags }));
    }
    return true;
  };
  async function send([, items]) {
    pending.push(...items.filter(([{ type }]) => type === "event").map(([, event]) => event));
    setTimeout(flush, 200).unref();
    return {};
  }
  Sentry.init({ dsn: "http://key@127.0.0.1:1/1", transport: () => ({ send, flush }) });`;

const APPLICATION = [
  `// app.module.ts
  import { Injectable, Module, Optional } from "@nestjs/common";
  import { TypeOrmModule } from "@nestjs/typeorm";
  import { Democracy } from "@polis/democracy";
  import { RunOnce, Scheduled, WhileLeading } from "@polis/democracy/nestjs";
  import * as Sentry from "@sentry/nestjs";
  import { existsSync } from "node:fs";
  import { setTimeout as sleep } from "node:timers/promises";
  import { DataSource, type QueryRunner } from "typeorm";
  import { migrationProvider } from "./migration.provider.js";
  import { SeedService } from "./seed.service.js";

  const say = (text: string) => console.log("APP " + text);
  let failures = 0;

  class Projects1700000000000 {
    async up(runner: QueryRunner) {
      say("migrates");
      // Sentry drops an error that equals the previous one.
      if (process.env.RELEASE === "broken") throw new Error("bad SQL " + ++failures);
      while (existsSync("hold")) await sleep(20);
      await runner.query("CREATE TABLE projects (name text)");
    }
    async down() {}
  }

  @Injectable()
  class Projects {
    constructor(readonly dataSource: DataSource, @Optional() readonly democracy?: Democracy) {}
    async onModuleInit() {
      const { length } = await this.dataSource.query("SELECT * FROM projects");
      say("reads " + length + " projects, " + (this.democracy ? "with" : "without") + " a member");
    }
    async onApplicationShutdown() { await Sentry.flush(2000); }
    @RunOnce("backfill-" + process.env.RELEASE) backfill() { say("works once"); }
    @WhileLeading() relay() { say("works as the leader"); }
    @Scheduled("* * * * * *", { name: "report" })
    sendReport({ at }: { at: Date }) {
      say("works on " + at.toISOString());
      throw new Error("no mail for " + at.toISOString());
    }
  }

  const migrations = [Projects1700000000000];
  @Module({
    imports: [TypeOrmModule.forRoot({ type: "postgres", url: process.env.DATABASE_URL, migrations, retryDelay: 100 })],
    providers: [migrationProvider, Projects, SeedService],
  })
  export class AppModule {}`,
  `// seed.service.ts
  import { Injectable } from "@nestjs/common";
  import { DataSource } from "typeorm";

  @Injectable()
  export class SeedService {
    constructor(readonly dataSource: DataSource) {}
    async run() {
      await this.dataSource.query("SELECT pg_sleep(4)"); // long enough for a member to begin jobs
      await this.dataSource.query("INSERT INTO projects VALUES ('first')");
    }
  }`,
];

/** The general snippets of the section on error trackers, in a program without NestJS. */
async function plainProgram() {
  return `// plain.mjs
    import { Democracy } from "@polis/democracy";
    import { schedule } from "@polis/democracy/jobs";
    import { local } from "@polis/democracy/witness";
    import * as Sentry from "@sentry/nestjs";
    const options = local("plain");
    let began;
    const begun = new Promise((resolve) => began = resolve);
    const sendReport = async () => {
      began();
      await new Promise((resolve) => setTimeout(resolve, 100));
      throw new Error("no mail");
    };
    ${await docBlock("js", "// With Sentry")}
    ${(await docBlock("js", "// A job with tags")).replace("0 3 * * *", "* * * * * *")}
    await begun;
    await democracy.close();
    Sentry.captureException(new Error("unrelated"));
    await Sentry.flush(2000);`;
}

async function build(project) {
  copyExample("nestjs", project.folder);
  for (const name of ["database", "report.service", "report.service.spec"]) rmSync(`${project.folder}/${name}.ts`);
  await project.install(PACKAGES);
  const fromManual = [
    await docBlock("ts", "// cluster.module.ts"),
    await docBlock("ts", "// once_per_release.ts"),
    await docBlock("ts", "// migration.provider.ts"),
    await docBlock("ts", "// server.module.ts"),
    await docBlock("ts", "// seed.ts"),
  ];
  project.add(INSTRUMENT, ...APPLICATION, ...fromManual, await plainProgram());
  const main = Deno.readTextFileSync(`${project.folder}/main.ts`);
  const ownModule = main.slice(main.indexOf("import { Database }"), main.indexOf("async function"));
  project.edit("main.ts", ownModule, 'import { ServerModule } from "./server.module.js";\n');
  project.edit("main.ts", "create(AppModule)", "create(ServerModule, { abortOnError: false })");
  project.edit("main.ts", "import { Module }", 'import * as Sentry from "@sentry/nestjs";\nimport { Module }');
  project.edit("main.ts", "catch((error) => {", "catch(async (error) => {");
  const report = "Sentry.captureException(error); await Sentry.flush(2000);";
  project.edit("main.ts", "process.exit(1); // a throw", `${report} process.exit(1); // a throw`);
  await project.node("node_modules/typescript/bin/tsc");
}

/** Starts the programs, and reads what they have printed. */
function controlsOf(project, url) {
  const variables = { DATABASE_URL: url, DEMOCRACY_SOURCE: "127.0.0.1:0", PORT: "0", RELEASE: "r1" };
  const start = (file, more) => {
    const child = project.start(["node", "--import", "./instrument.mjs", file], { ...variables, ...more });
    let end;
    child.on("close", (code, signal) => end = String(signal ?? code));
    return Object.assign(child, { ended: () => project.until(`${file} has ended`, () => end, 90_000) });
  };
  const lines = (prefix) => project.output.split("\n").filter((line) => line.startsWith(prefix));
  const events = () => lines("SENTRY ").map((line) => JSON.parse(line.slice("SENTRY ".length)));
  return { start, lines, events };
}

async function startInDevelopment(project, url) {
  const { start, lines } = controlsOf(project, url);
  await using db = openDatabase(url);
  for (let count = 0; count < 2; count++) {
    await project.reset();
    await db.rows("DROP TABLE projects, migrations");
    const replica = start("dist/main.js", { RELEASE: "dev" });
    await project.until("it listens", () => project.output.includes("successfully started"));
    assertEquals(lines("APP migrates").length, 1);
    replica.kill("SIGTERM");
    await replica.ended();
  }
}

async function reportWithTags(project, url) {
  const { start, events } = controlsOf(project, url);
  await project.reset();
  assertEquals(await start("plain.mjs").ended(), "0", project.output);
  assertEquals(events().map(({ message, tags }) => [message, tags?.team]).sort(), [
    ["no mail", "billing"],
    ["unrelated", undefined],
  ]);
  assert(project.output.includes('The job "report" has failed'));
}

Deno.test(skipIf(await missingServer("postgres"), "NestJS with TypeORM and Sentry"), async (test) => {
  const rules = ["host all stranger samenet scram-sha-256", "host all all samenet trust"];
  await using server = await startPostgres({ rules });
  await using project = new Project();
  await build(project);
  const { start, lines, events } = controlsOf(project, server.url);

  await test.step("a refused login or a missing RELEASE ends the start with the reason", async () => {
    const DATABASE_URL = server.url.replace("postgres@", "stranger:wrong@");
    assertEquals(await start("dist/main.js", { DATABASE_URL }).ended(), "1");
    assertMatch(project.output, /password authentication failed/);
    assertEquals(await start("dist/main.js", { RELEASE: "" }).ended(), "1");
    assertMatch(events().at(-1).message, /^Set RELEASE/);
  });

  await test.step("a failed migration reaches Sentry, and ends the start", async () => {
    await project.reset();
    assertEquals(await start("dist/main.js", { RELEASE: "broken" }).ended(), "1");
    assertEquals(
      events().slice(0, 3).map(({ message, extra }) => [message, extra]),
      [1, 2, 3].map((attempt) => [`bad SQL ${attempt}`, { job: "migrate@broken", attempt }]),
    );
  });

  await test.step("three replicas migrate an empty database once, and a signal meanwhile is no failure", async () => {
    await project.reset();
    project.write("hold", "");
    const replicas = [0, 1, 2].map(() => start("dist/main.js"));
    await project.until("one migrates", () => lines("APP migrates").length > 0);
    const stopped = start("dist/main.js");
    await project.until("all have joined", () => project.output.match(/\[Jobs\] Joined/g)?.length === 4);
    stopped.kill("SIGTERM");
    assertMatch(await stopped.ended(), /^(0|SIGTERM)$/, project.output);
    rmSync(`${project.folder}/hold`);
    await project.until("all listen", () => project.output.match(/successfully started/g)?.length === 3);
    assertEquals(lines("APP migrates").length, 1);
    assertEquals(lines("APP reads"), Array(3).fill("APP reads 0 projects, with a member"));

    await project.until("three jobs have failed", () => events().length >= 3);
    for (const replica of replicas) replica.kill("SIGTERM");
    await Promise.all(replicas.map(({ ended }) => ended()));
  });

  await test.step("each failed job has reached Sentry and Nest's log", () => {
    const times = lines("APP works on ").map((line) => line.slice("APP works on ".length)).sort();
    assertEquals(
      events().map(({ message, extra }) => [message, extra]).sort(),
      times.map((at) => [`no mail for ${at}`, { job: "report", at, attempt: 1 }]),
    );
    assertMatch(project.output, /WARN \[Jobs\] The job "report" has failed.*no mail.*\n +at Projects\.sendReport/);
  });

  await test.step("a seed script runs no job, and exits", async () => {
    await project.reset();
    assertEquals(await start("dist/seed.js", { RELEASE: "r2" }).ended(), "0", project.output);
    assertEquals(lines("APP "), ["APP reads 0 projects, without a member"]);
    start("dist/main.js");
    await project.until("a server finds the seed", () => lines("APP reads 1 projects").length > 0);
  });

  await test.step("each start in development migrates", () => startInDevelopment(project, server.url));

  await test.step("a job's tags stay on its own error, which is reported once", () =>
    reportWithTags(project, server.url));
});
