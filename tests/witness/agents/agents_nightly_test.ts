/** The packed package in Node, with the application's clients under real monitoring agents. */

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { installWith } from "../../../support/harness/packages.ts";
import { reasonAgainstSandbox, runInSandbox } from "../../../support/kubernetes/pods/sandbox.ts";
import { serverTest } from "../support.ts";
import { AGENT_PACKAGES } from "./agents.ts";

const DRIVERS = ["pg", "postgres", "knex", "mysql2", "ioredis", "redis", "mongodb"];

await serverTest(
  ["postgres", "mariadb", "redis", "mongodb"],
  "under Datadog, Sentry and OpenTelemetry, the witness copies each client, and fence recognizes transactions",
  async () => {
    using folder = temporaryFolder();
    await installWith(folder.cwd, await currentNpm(), [...AGENT_PACKAGES, ...DRIVERS]);
    await Deno.copyFile(new URL("./service.mjs", import.meta.url), `${folder.cwd}/service.mjs`);
    assertEquals(await runInSandbox(fileURLToPath(import.meta.resolve("./sandboxed.ts")), [folder.cwd]), 0);
  },
  await reasonAgainstSandbox(),
);
