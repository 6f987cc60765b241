// deno-lint-ignore-file no-import-prefix
/**
 * Runs `service.mjs` under each agent, in the project whose folder is the argument. Start it only with `runInSandbox`,
 * so that no agent can reach anything but the mock collector.
 *
 * @module
 */

import mysql2 from "npm:mysql2@3/promise";
import { Buffer } from "node:buffer";
import { networkInterfaces, tmpdir } from "node:os";
import { unzipSync } from "node:zlib";
import { capture, print } from "../../../support/base/process.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { startMongodb } from "../../../support/harness/mongodb_servers.ts";
import { startMariadb } from "../../../support/harness/mysql_servers.ts";
import { startPostgres, startRedis } from "../../../support/harness/servers.ts";
import { agentsFor, preloadOf } from "./agents.ts";

/** The service sends each of these through one driver. An agent that reports none of a driver's has not patched it. */
const MARKERS = ["pg_marker", "mysql2_marker", "ioredis_marker", "node_redis_marker", "mongodb_marker"];

if (Deno.pid !== 1 || Object.keys(networkInterfaces()).join() !== "lo") throw new Error("This is not a sandbox");
const [cwd] = Deno.args;
// The servers do not run as root.
await Deno.chmod(tmpdir(), 0o755);
await using postgres = await startPostgres();
await using mysql = await startMariadb();
await using redis = await startRedis();
await using mongodb = await startMongodb();
const administrator = await mysql2.createConnection(mysql.url);
await administrator.query(await docBlock("sql", "CREATE TABLE democracy_fence"));
await administrator.end();

let reported = "";
await using collector = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
  const body = Buffer.from(await request.arrayBuffer());
  reported += request.headers.has("content-encoding") ? unzipSync(body) : body;
  return Response.json({});
});

for (const [name, agent] of Object.entries(agentsFor(collector.addr.port))) {
  for (const [extension, flag] of [["cjs", "--require"], ["mjs", "--import"]] as const) {
    reported = "";
    await Deno.writeTextFile(`${cwd}/agent.${extension}`, preloadOf(agent, extension));
    const urls = [postgres, mysql, redis, mongodb].map(({ url }) => url);
    const args = [flag, `./agent.${extension}`, "service.mjs", extension, ...urls];
    const { ok, stdout, stderr } = await capture("node", args, { cwd, env: agent.env, timeout: 90_000 });
    const unseen = MARKERS.filter((marker) => !reported.includes(marker));
    const hasPassed = ok && unseen.length === 0;
    print(`${name}, ${extension}: ${hasPassed ? "ok" : `FAILED\nNot reported: ${unseen}\n${stdout}${stderr}`}\n`);
    if (!hasPassed) Deno.exitCode = 1;
  }
}
