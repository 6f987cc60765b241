/** The fence with earlier releases of the libraries, and on the other servers. */

import { Project } from "../recipes/project.ts";
import { serverTest } from "../stores/support.ts";
import { startMysql } from "../support/harness/mysql_servers.ts";
import { startPgBouncer, startPostgres } from "../support/harness/servers.ts";
import { installLibraries } from "./libraries/project.ts";

await serverTest(["postgres", "pgbouncer", "mysql"], "the fence works with older libraries", async ({ step }) => {
  await using project = new Project();
  await installLibraries(project, "6.19", ["drizzle-orm@0.44", "kysely@0.28", "typeorm@0.3"]);
  await step("on Postgres, and through PgBouncer", async () => {
    await using server = await startPostgres({ settings: { fsync: "off" } });
    // Prisma 8 sends that parameter.
    await using bouncer = await startPgBouncer(server, { settings: { ignore_startup_parameters: "options" } });
    await project.node("rules.mjs", server.url);
    await project.node("rules.mjs", server.url, `${bouncer.url}?application_name=bouncer`);
  });
  await step("on MySQL", async () => {
    await using server = await startMysql({ settings: { "innodb-lock-wait-timeout": "1" } });
    await project.node("rules.mjs", server.url);
  });
});
