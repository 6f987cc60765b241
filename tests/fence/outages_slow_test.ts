/** Shards that save in `stop`, while their real database restarts or is cut off. */

import { startMysql } from "../../support/harness/mysql_servers.ts";
import { missingServer, startPostgres } from "../../support/harness/servers.ts";
import { skipIf } from "../tools.ts";
import { runOutages } from "./outages.ts";

for (const [kind, start] of [["postgres", startPostgres], ["mysql", startMysql]]) {
  Deno.test(skipIf(await missingServer(kind), `${kind}: outages lose no write, and double none`), async () => {
    await using server = await start();
    await runOutages(server, 1, { restarts: 1, drains: 2 });
  });
}
