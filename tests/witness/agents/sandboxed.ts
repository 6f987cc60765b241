// deno-lint-ignore-file no-import-prefix
/**
 * Runs `service.mjs` under each agent, in the project whose folder is the argument. Start it only with `runInSandbox`,
 * so that no agent can reach anything but the mock collector.
 *
 * @module
 */

import mysql2 from "npm:mysql2@3/promise";
import { capture, print } from "../../../support/base/process.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { startMongodb } from "../../../support/harness/mongodb_servers.ts";
import { startMariadb } from "../../../support/harness/mysql_servers.ts";
import { startPostgres, startRedis } from "../../../support/harness/servers.ts";
import { agentsFor, preloadOf } from "./agents.ts";
import { enterSandbox, startCollector } from "./collector.ts";

/** The service sends each of these through one driver. An agent that reports none of a driver's has not patched it. */
const MARKERS = ["pg_marker", "mysql2_marker", "ioredis_marker", "node_redis_marker", "mongodb_marker"];

await enterSandbox();
const [cwd] = Deno.args;
await using postgres = await startPostgres();
await using mysql = await startMariadb();
await using redis = await startRedis();
await using mongodb = await startMongodb();
const administrator = await mysql2.createConnection(mysql.url);
await administrator.query(await docBlock("sql", "CREATE TABLE democracy_fence"));
await administrator.end();

await using collector = startCollector();

for (const [name, agent] of Object.entries(agentsFor(collector.port))) {
  for (const [extension, flag] of [["cjs", "--require"], ["mjs", "--import"]] as const) {
    await Deno.writeTextFile(`${cwd}/agent.${extension}`, preloadOf(agent, extension));
    const urls = [postgres, mysql, redis, mongodb].map(({ url }) => url);
    const args = [flag, `./agent.${extension}`, "service.mjs", extension, ...urls];
    const { ok, stdout, stderr } = await capture("node", args, { cwd, env: agent.env, timeout: 90_000 });
    const reported = collector.take();
    const unseen = MARKERS.filter((marker) => !reported.includes(marker));
    const hasPassed = ok && unseen.length === 0;
    print(`${name}, ${extension}: ${hasPassed ? "ok" : `FAILED\nNot reported: ${unseen}\n${stdout}${stderr}`}\n`);
    if (!hasPassed) Deno.exitCode = 1;
  }
}
