/** The fence with the current release of each library, in Node. */

import { latest } from "../../support/base/versions.ts";
import { Project } from "../package/recipes/project.ts";
import { serverTest } from "../witness/support.ts";
import { startMariadb } from "../../support/harness/mysql_servers.ts";
import { startPostgres } from "../../support/harness/servers.ts";
import { installLibraries } from "./libraries/project.ts";

await serverTest(["postgres", "mariadb"], "the fence works with each library", async ({ step }) => {
  await using project = new Project();
  await installLibraries(project, latest, ["drizzle-orm", "kysely", "typeorm"]);
  await step("on Postgres", async () => {
    await using server = await startPostgres({ settings: { fsync: "off" } });
    await project.node("rules.mjs", server.url);
  });
  await step("on MariaDB", async () => {
    await using server = await startMariadb({ settings: { "innodb-lock-wait-timeout": "0" } });
    await project.node("rules.mjs", server.url);
  });
});
