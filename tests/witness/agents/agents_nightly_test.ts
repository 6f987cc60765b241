/** The packed package in Node, with the application's clients under real monitoring agents. */

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { installWith } from "../../../support/harness/packages.ts";
import { reasonAgainstSandbox, runInSandbox } from "../../../support/kubernetes/pods/sandbox.ts";
import { serverTest } from "../support.ts";
import { AGENT_PACKAGES } from "./agents.ts";
import { oldest } from "../../../support/base/versions.ts";

/** Not every agent patches the latest release of `postgres` and `mongodb`, and an unpatched driver would show nothing. */
const DRIVERS = ["pg", oldest("postgres"), "knex", "mysql2", "ioredis", "redis", oldest("mongodb")];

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
