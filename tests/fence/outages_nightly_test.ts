/** More rounds of `outages_slow_test.ts`, with a new seed each time. */

import { startMariadb, startMysql } from "../../support/harness/mysql_servers.ts";
import { missingServer, startPostgres } from "../../support/harness/servers.ts";
import { skipIf } from "../tools.ts";
import { runOutages } from "./outages.ts";

for (const [kind, start] of [["postgres", startPostgres], ["mysql", startMysql], ["mariadb", startMariadb]]) {
  Deno.test(skipIf(await missingServer(kind), `${kind}: many outages lose no write, and double none`), async () => {
    await using server = await start();
    const seed = Date.now() % 1_000_000;
    console.log(`seed ${seed}`);
    console.log(await runOutages(server, seed, { restarts: 4, drains: 15 }));
  });
}
