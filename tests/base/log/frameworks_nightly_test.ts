/** The loggers of frameworks that wrap pino. */

import { assertEquals } from "@std/assert";
import { Project } from "../../package/recipes/project.ts";

const NEST = ["@nestjs/common", "@nestjs/core", "reflect-metadata", "rxjs"];
const PACKAGES = [...NEST, "nestjs-pino", "pino", "pino-http", "@adonisjs/logger"];

const PROGRAM = `// main.mjs
  import "reflect-metadata";
  import { Logger as AdonisLogger } from "@adonisjs/logger";
  import { NestFactory } from "@nestjs/core";
  import { Democracy } from "@polis/democracy";
  import { runOnce } from "@polis/democracy/jobs";
  import { DemocracyModule } from "@polis/democracy/nestjs";
  import { local } from "@polis/democracy/witness";
  import { LoggerModule, PinoLogger } from "nestjs-pino";

  const name = process.argv[2];
  const useFactory = (pino) => ({ ...local(name), logger: name === "nest" ? pino : new AdonisLogger({ enabled: true }) });
  const imports = [LoggerModule.forRoot(), DemocracyModule.forRootAsync({ inject: [PinoLogger], useFactory })];
  const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false });
  await runOnce(app.get(Democracy), "mail", () => Promise.reject(new RangeError("no server")), { retries: 0 })
    .catch(() => {});
  await app.close();`;

Deno.test("nestjs-pino and AdonisJS keep the fields of each line", async () => {
  await using project = new Project();
  await project.install(PACKAGES);
  project.add(PROGRAM);
  for (const name of ["nest", "adonis"]) {
    const lines = (await project.node("main.mjs", name)).trim().split("\n").map((line) => JSON.parse(line));
    assertEquals(lines.filter(({ event, cluster }) => !event || cluster !== name), []);
    const { job, err } = lines.find(({ event }) => event === "run-failed");
    assertEquals([job, err.type, err.message], ["mail", "RangeError", "no server"]);
  }
});
