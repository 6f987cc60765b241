import { assert, assertEquals } from "@std/assert";
import { startMariadb } from "../../support/harness/mysql_servers.ts";
import { byUrl, openSql, runTraps } from "./mysql_traps.ts";
import { NEVER, serverTest } from "./support.ts";

await serverTest(["mariadb"], "mysql: the traps of MariaDB", async (t) => {
  await using server = await startMariadb();
  await runTraps(server, t);
});

await serverTest(["mariadb"], "mysql: no statement is one that a proxy sends to a replica", async () => {
  await using server = await startMariadb();
  await using sql = await openSql(server.url);
  await sql("SET GLOBAL log_output = 'TABLE', GLOBAL general_log = 1");
  const witness = byUrl(server.url);
  assert(await witness.swap("k", undefined, "v", NEVER) && !await witness.swap("k", "other", "w", NEVER));
  const selects = await sql(
    "SELECT argument FROM mysql.general_log WHERE argument LIKE 'SELECT%' AND thread_id <> CONNECTION_ID()",
  );
  assert(selects.length > 0);
  assertEquals(selects.flat().filter((text) => !text.endsWith("FOR UPDATE")), []);
});
