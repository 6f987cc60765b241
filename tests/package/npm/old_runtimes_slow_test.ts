/** Each way to begin using the package fails with the same clear error in a runtime that is too old. */

import { assertEquals } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { OLDEST } from "../../../src/base/runtime.ts";
import { inFullRun } from "../../../support/base/full_run.ts";
import { capture } from "../../../support/base/process.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { installByDeno } from "./project.ts";

const TOO_OLD = [
  ["Node", "22"],
  ...inFullRun(["Node", "24"], ["Node", "25"], ["Deno", "2.8"], ["Deno", "2.5"], ["Bun", "1.3"], ["Bun", "1.4.4"]),
];

const ENTRIES = Object.keys(config.exports).filter((entry) => entry !== "./worker").map((entry) =>
  config.name + entry.slice(1)
);
const POD = {
  POD_NAME: "app-0",
  POD_IP: "::ffff:127.0.0.1",
  POD_NAMESPACE: "shop",
  POD_UID: crypto.randomUUID(),
  DEMOCRACY_SERVICE: "app",
};
const STORES = {
  postgres: "postgres://127.0.0.1:1/shop",
  redis: "redis://127.0.0.1:1",
  mysql: "mysql://127.0.0.1:1/shop",
  mongodb: "mongodb://127.0.0.1:1/shop",
  denoKv: "shop.db",
  s3: "s3://shop",
};

/** What a program does first, and the action that the error names. */
const STARTS = [
  ['new all.Democracy({ source: "127.0.0.1:0", peers: [] })', "join"],
  ['new all.Democracy(all.local("shop", { directory: "state" }))', "join"],
  [
    `new all.Democracy(all.kubernetes({ witness: true, server: "https://127.0.0.1:1", environment: ${
      JSON.stringify(POD)
    } }))`,
    "join",
  ],
  ...Object.entries(STORES).map(([kind, url]) => [
    `new all.Democracy({ cluster: "shop", source: "127.0.0.1:0", witness: all.${kind}("${url}") })`,
    "join",
  ]),
  ["new all.FakeDemocracy()", "join"],
  ["all.memoryNetwork().cluster(3)", "join"],
  [`all.jobAdmin({ cluster: "shop", store: all.postgres("${STORES.postgres}") })`, "control jobs"],
  [`all.page({ cluster: "shop", store: all.postgres("${STORES.postgres}") })`, "create the page"],
  [`all.checkWitness(all.postgres("${STORES.postgres}"))`, "check the witness"],
];

const PROGRAM = `const all = {};
  for (const entry of ${JSON.stringify(ENTRIES)}) Object.assign(all, await import(entry));
  for (const start of [${
  STARTS.map(([code]) => `async () => ${code}`)
}]) await start().catch((error) => console.log(String(error)));`;

for (const [name, range] of TOO_OLD) {
  Deno.test(`${name} ${range} loads every entry point, and is then told what to install`, async () => {
    using project = temporaryFolder();
    await installByDeno(project.cwd);
    await Deno.writeTextFile(`${project.cwd}/main.mjs`, PROGRAM);
    const { program, version } = await fetchRuntime(name, range, OUTPUT);
    const run = (...args) =>
      capture(program, [...name === "Deno" ? ["run", "--quiet", "-A"] : [], ...args], {
        cwd: project.cwd,
        timeout: 60_000,
      });
    const reason = `@polis/democracy needs ${name} ${OLDEST[name]} or newer, got ${/\d+\.\d+\.\d+/u.exec(version)}\n`;

    const { stdout, stderr } = await run("main.mjs");
    assertEquals([stdout, stderr], [STARTS.map(([, action]) => `TypeError: Cannot ${action}: ${reason}`).join(""), ""]);
    const command = await run("node_modules/@polis/democracy/dist/cli.js", "--version");
    assertEquals([command.code, command.stderr], [2, `democracy: Cannot run the command: ${reason}`]);
  });
}
