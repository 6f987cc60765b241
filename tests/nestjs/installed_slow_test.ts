/**
 * The installed package with `examples/nestjs`.
 *
 * @module
 */

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { ChildProcess } from "node:child_process";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { latest, oldest, tested } from "../../support/base/versions.ts";
import { inFullRun } from "../../support/base/full_run.ts";
import { copyExample } from "../examples.ts";
import { assertExitsOnFailure, assertRefusesLocal } from "../package/recipes/failure.ts";
import { Project } from "../package/recipes/project.ts";
import { QUICK } from "../../support/harness/members.ts";
import { assertHandsOver } from "../package/recipes/shutdown.ts";

const DATABASE = `// database.ts
  import { Injectable, Module } from "@nestjs/common";
  import { once } from "node:events";
  const report = () => import("./report.mjs");

  @Injectable()
  export class Database {
    url = "postgres://127.0.0.1/billing";
    async migrate() { (await report()).logStep("migrated"); }
    async writeReport(at: Date) { await (await report()).sendReport(at); }
    async relayOutboxUntil(signal: AbortSignal) {
      const aborted = once(signal, "abort");
      (await report()).logStep("relays");
      await aborted;
    }
    async onModuleDestroy() { (await report()).logStep("closed"); }
  }

  @Module({ providers: [Database], exports: [Database] })
  export class DatabaseModule {}`;

/** Never calls `process.exit`, so it ends only if the member has closed. */
const SCRIPT = `// script.ts
  import { Global, Injectable, Module } from "@nestjs/common";
  import { NestFactory } from "@nestjs/core";
  import { Democracy } from "@polis/democracy";
  import { DemocracyModule, RunOnce, Scheduled } from "@polis/democracy/nestjs";
  import { local } from "@polis/democracy/witness";

  const fail = (step: string) => { if (process.argv[2] === step) throw new Error("failed in " + step); };

  @Injectable()
  class Config {
    cluster = "script";
    onModuleInit() { fail("init"); }
  }
  @Global() @Module({ providers: [Config], exports: [Config] })
  class ConfigModule {}

  @Injectable()
  class Service {
    constructor(readonly democracy: Democracy) {}
    onApplicationBootstrap() { fail("bootstrap"); console.log("bootstrapped"); }
    @RunOnce("job-" + process.argv[2], { retries: 0 }) migrate() { fail("job"); console.log("migrated"); }
    @Scheduled("0 3 * * *") report() {}
    // @ts-expect-error The method would get the context in place of its default.
    @Scheduled("0 3 * * *", { disabled: true }) clean(force = false) {}
  }

  const useFactory = async ({ cluster }: Config) => ({ ...local(cluster), timeout: ${QUICK.timeout} });
  @Module({
    imports: [ConfigModule, DemocracyModule.forRootAsync({ imports: [ConfigModule], inject: [Config], useFactory })],
    providers: [Service],
  })
  class AppModule {}

  NestFactory.createApplicationContext(AppModule, { logger: false }).then(async (app) => {
    console.log("member", app.get(Service).democracy instanceof Democracy);
    await app.close();
    await app.close();
  }).catch((error) => console.log("caught", error.message));`;

const TSC = "node_modules/typescript/bin/tsc";
const TOOLS = [
  "reflect-metadata",
  "rxjs",
  "typescript",
  ...inFullRun(`typescript5@npm:${oldest("typescript")}`),
  "@types/node",
  "jest",
];

/** Terminates one of two replicas in a report, and returns the last steps of that replica. */
async function lastStepsOnSigterm(project: Project): Promise<string[]> {
  await project.reset();
  const processes: ChildProcess[] = [0, 1].map(() =>
    project.start(["node", "dist/main.js"], { HOST: "127.0.0.1", PORT: "0" })
  );
  await project.until("both listen", () => project.output.match(/successfully started/g)?.length === 2);
  const { pid } = await assertHandsOver(project, processes);
  await project.until("the other replica relays", () => project.steps("relays").some((step) => step.pid !== pid));
  assertEquals(project.steps("migrated").length, 1);
  const own = project.steps().filter((step) => step.pid === pid && step.type !== "relays").map(({ type }) => type);
  assert(own.includes("held"), `the replica should have held a report, got ${own}`);
  return own.slice(own.indexOf("held"));
}

for (const core of tested("@nestjs/core")) {
  const major = core.split("@").at(-1);
  // The latest ships only ES modules.
  const type = core === latest("@nestjs/core") ? "module" : "commonjs";
  const flags = type === "module" ? ["--experimental-vm-modules"] : [];
  Deno.test(`NestJS ${major}`, async (test) => {
    await using project = new Project();
    const nest = ["common", "core", "platform-express", "testing"].map((name) => `@nestjs/${name}@${major}`);
    copyExample("nestjs", project.folder);
    await project.install([...nest, ...TOOLS], type);
    project.add(DATABASE, SCRIPT, await docBlock("ts", "// cluster.ts"));
    await project.node(TSC);
    const script = (zone: string, step: string, ...nodeFlags: string[]): Promise<string> => {
      project.write("zone.cjs", `process.env.TZ = "${zone}";`);
      return project.node(...nodeFlags, "--require", "./zone.cjs", "dist/script.js", step);
    };

    if (type === "commonjs") {
      await test.step("it compiles with the resolution node10, and runs without require(esm)", async () => {
        await project.node(
          "node_modules/typescript5/bin/tsc",
          "--noEmit",
          "--module",
          "commonjs",
          "--moduleResolution",
          "node10",
        );
        assertMatch(await script("UTC", "old", "--no-experimental-require-module"), /member true/);
      });
    }

    await test.step("the Jest test passes", async () => {
      const options = ["--roots=dist", "--testTimeout=60000", `--cacheDirectory=${project.folder}/cache`];
      assertMatch(await project.node(...flags, "node_modules/jest/bin/jest.js", ...options), /Tests: +1 passed/);
    });

    await test.step("a script exits after it closes, and after a failed bootstrap", async () => {
      assertMatch(await script("UTC", "none"), /^bootstrapped\nmigrated\nmember true\n/);
      for (const step of ["init", "bootstrap", "job"]) {
        assertMatch(await script("UTC", step), new RegExp(`caught .*failed in ${step}`));
      }
      assertMatch(await script("Asia/Tokyo", "zone"), /^bootstrapped\ncaught .*Service\.report.*"Asia\/Tokyo"/);
    });

    project.edit("dist/report.service.js", "0 3 * * *", "* * * * * *");
    await test.step("on SIGTERM a report ends before its database closes", async () => {
      assertEquals(await lastStepsOnSigterm(project), ["held", "ended", "closed"]);
    });

    await test.step("it exits with 1 when its member fails", () => assertExitsOnFailure(project, "dist/main.js"));

    await test.step("it exits with 1 without a store", () => assertRefusesLocal(project, ["node", "dist/main.js"]));

    await test.step("it also ends without enableShutdownHooks()", async () => {
      project.edit("dist/main.js", "app.enableShutdownHooks();", "");
      assertEquals(await lastStepsOnSigterm(project), ["held", "ended"]);
    });
  });
}
