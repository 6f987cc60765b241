/** What real monitoring agents report of the packed package in Node. It guards the private flags in `base/agents.ts`. */

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { oldest } from "../../../support/base/versions.ts";
import { installWith } from "../../../support/harness/packages.ts";
import { reasonAgainstSandbox, runInSandbox } from "../../../support/kubernetes/pods/sandbox.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { serverTest } from "../support.ts";
import { AGENT_PACKAGES } from "./agents.ts";

/** Not every agent patches the latest release of `postgres` and `mongodb`, and an unpatched driver would show nothing. */
const DRIVERS = ["pg", oldest("postgres"), "mysql2", "ioredis", "redis", oldest("mongodb"), "@aws-sdk/client-s3"];

await serverTest(
  ["postgres", "mariadb", "redis", "mongodb", "minio"],
  "Datadog and Sentry get the application's calls to each store, but no key, record or call of the member",
  async () => {
    using folder = temporaryFolder();
    await installWith(folder.cwd, await currentNpm(), [...AGENT_PACKAGES, ...DRIVERS]);
    await Deno.copyFile(new URL("./reported_service.mjs", import.meta.url), `${folder.cwd}/service.mjs`);
    assertEquals(await runInSandbox(fileURLToPath(import.meta.resolve("./reports.ts")), [folder.cwd]), 0);
  },
  await reasonAgainstSandbox(),
);
