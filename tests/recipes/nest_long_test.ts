/** The recipe for NestJS: version 11 as CommonJS, and 12 as ES modules. */

import { assertEquals, assertMatch } from "@std/assert";
import { docBlock } from "../doc_pages.ts";
import { Project } from "./project.ts";
import { assertHandsOver } from "./shutdown.ts";

const DATABASE = `// database.ts
  import { Injectable, Module } from "@nestjs/common";
  const report = () => import("./report.mjs");

  @Injectable()
  export class Database {
    async migrate() { (await report()).logStep("migrated"); }
    async writeReport(at: Date) { await (await report()).sendReport(at); }
    async onModuleDestroy() { (await report()).logStep("closed"); }
  }

  @Module({ providers: [Database], exports: [Database] })
  export class DatabaseModule {}`;

const COMPILER_OPTIONS = {
  module: "nodenext",
  target: "es2023",
  strict: true,
  allowJs: true,
  skipLibCheck: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  outDir: "dist",
};

const TOOLS = ["reflect-metadata@^0.2", "rxjs@^7", "typescript@^5", "@types/node@^20", "jest@30"];

for (const [major, type, flags] of [[11, "commonjs", []], [12, "module", ["--experimental-vm-modules"]]]) {
  Deno.test(`NestJS ${major}`, async (test) => {
    await using project = new Project();
    const nest = ["common", "core", "platform-express", "testing"].map((name) => `@nestjs/${name}@${major}`);
    await project.install([...nest, ...TOOLS], type);
    project.add(
      DATABASE,
      await docBlock("ts", "// democracy.module.ts"),
      await docBlock("ts", "// report.service.ts"),
      await docBlock("ts", "// report.service.spec.ts"),
      await docBlock("ts", "// main.ts"),
    );
    project.edit("main.ts", "process.env.PORT ?? 3000", '0, "127.0.0.1"');
    project.write("tsconfig.json", JSON.stringify({ compilerOptions: COMPILER_OPTIONS, include: ["*.ts"] }));
    await project.node("node_modules/typescript/bin/tsc");

    await test.step("the Jest test passes", async () => {
      const options = ["--roots=dist", "--testTimeout=60000", `--cacheDirectory=${project.folder}/cache`];
      assertMatch(await project.node(...flags, "node_modules/jest/bin/jest.js", ...options), /Tests: +1 passed/);
    });

    await test.step("replicas migrate once, and a report ends before its database closes", async () => {
      project.edit("dist/report.service.js", "0 3 * * *", "* * * * * *");
      const processes = [0, 1].map(() => project.start(["node", "dist/main.js"]));
      await project.until("both listen", () => project.output.match(/successfully started/g)?.length === 2);
      const { pid } = await assertHandsOver(project, processes);
      const own = project.steps().filter((step) => step.pid === pid).map(({ type }) => type);
      assertEquals(own.slice(-3), ["held", "ended", "closed"]);
      assertEquals(project.steps("migrated").length, 1);
    });
  });
}
