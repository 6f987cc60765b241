/**
 * Runs `reported_service.mjs` on each store under each agent, and judges what the agent reports. The argument is the
 * project's folder. Start it only with `runInSandbox`.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { capture, print } from "../../../support/base/process.ts";
import { startMongodb } from "../../../support/harness/mongodb_servers.ts";
import { startMariadb } from "../../../support/harness/mysql_servers.ts";
import { startMinio } from "../../../support/harness/s3_servers.ts";
import { startPostgres, startRedis } from "../../../support/harness/servers.ts";
import { FakeApiServer } from "../../kubernetes/fake/api_server.ts";
import { agentsFor, preloadOf } from "./agents.ts";
import { enterSandbox, startCollector } from "./collector.ts";

/** How every job's record begins. An agent may cut off the rest. */
const RECORD = '{"democracy-job"';

await enterSandbox();
const [cwd] = Deno.args;
await using postgres = await startPostgres();
await using mysql = await startMariadb();
await using redis = await startRedis();
await using mongodb = await startMongodb();
await using minio = await startMinio();
await using api = await FakeApiServer.start();

/** The address of each scene's store, and what a span or a breadcrumb of the member's own calls would contain. */
const SCENES: Record<string, [address: string, call: RegExp]> = {
  pg: [postgres.url, /json_to_recordset|pg_catalog/u],
  postgres: [postgres.url, /json_to_recordset|pg_catalog/u],
  mysql2: [mysql.url, /democracy_witness|SHOW VARIABLES/u],
  ioredis: [redis.url, /democracy:|client info/iu],
  redis: [redis.url, /democracy:|client info/iu],
  mongodb: [mongodb.url, /democracy_witness|"_id":"cluster-/u],
  s3: [minio.url, /\/democracy\/cluster-|[GP][eu]tObject/u],
  kubernetes: [JSON.stringify(api.options), /\/leases/u],
};

/** Returns what is wrong with a report, given the last line that the service has printed. */
function faultsIn(reported: string, call: RegExp, printed: string): string[] {
  const { keys, markers }: Record<string, string[]> = JSON.parse(printed.trim().split("\n").at(-1)!);
  const unescaped = reported.replaceAll("\\", "");
  // MySQL's statements have their values in hex.
  const has = (text: string): boolean =>
    unescaped.includes(text) || reported.includes(Buffer.from(text).toString("hex"));
  return [
    ...keys.some(has) ? ["reports the key"] : [],
    ...has(RECORD) ? ["reports a job's record"] : [],
    ...call.test(reported) ? ["reports the member's calls"] : [],
    ...markers.filter((marker) => !has(marker)).map((marker) => `lacks ${marker}`),
  ];
}

async function judge(name: string, index: number): Promise<void> {
  await using collector = startCollector();
  const agent = agentsFor(collector.port)[name];
  await Deno.writeTextFile(`${cwd}/agent${index}.mjs`, preloadOf(agent, "mjs"));
  for (const [scene, [address, call]] of Object.entries(SCENES)) {
    const args = ["--import", `./agent${index}.mjs`, "service.mjs", scene, address];
    const { ok, stdout, stderr } = await capture("node", args, { cwd, env: agent.env, timeout: 90_000 });
    const reported = collector.take();
    const faults = ok ? faultsIn(reported, call, stdout) : [stdout + stderr];
    print(`${name}, ${scene}: ${faults.length === 0 ? "ok" : `FAILED: ${faults.join(", ")}`}\n`);
    if (faults.length > 0) Deno.exitCode = 1;
  }
}

// `traces_slow_test.ts` has OpenTelemetry's own SDK.
await Promise.all(Object.keys(agentsFor(0)).filter((name) => name !== "OpenTelemetry").map(judge));
