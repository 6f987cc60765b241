// A program that keeps its record on this machine, in Postgres or in Redis, also through the command.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { Democracy, type WitnessOptions } from "@polis/democracy";
import { main } from "@polis/democracy/cli";
import {
  type IoredisClient,
  local,
  type LocalOptions,
  type NodeRedisClient,
  type PgClient,
  postgres,
  type PostgresClient,
  type PostgresJsClient,
  redis,
  type RedisClient,
  type Witness,
} from "@polis/democracy/witness";

const directory = mkdtempSync(`${tmpdir()}/democracy_consumer_`);
const place: LocalOptions = { directory };
const options: WitnessOptions = local("billing", place);
const democracy = new Democracy({ ...options, broadcast: false });
assert.equal(await democracy.lead(() => "led"), "led");
await democracy.close();

const flags = ["--witness", "local:billing", "--witness-directory", directory];
assert.equal(await main(["exec", ...flags, "--outage", "1m", "--patient", "false", "--", "sh", "-c", "exit 7"]), 7);
assert.equal(await main(["status", ...flags, "--cluster", "billing", "--json"]), 0);
assert.equal(await main(["status", "--witness", "local:other", "--witness-directory", directory]), 3);
rmSync(directory, { recursive: true });

// Clients whose server is away. They have the methods by which the real ones are recognized.
const away = (): Promise<never> => Promise.reject(new Error("away"));
const pool = { totalCount: 0, query: away, connect: away };
const sql = { unsafe: () => ({ raw: away }), begin: away, end: away };
const ioredis = { status: "ready", eval: away, defineCommand: away };
const nodeRedis: NodeRedisClient = { isOpen: true, isReady: true, eval: away };
const databases: PostgresClient[] = [pool satisfies PgClient, sql satisfies PostgresJsClient];
const caches: RedisClient[] = [ioredis satisfies IoredisClient, nodeRedis];
const witnesses: Witness[] = [...databases.map((each) => postgres(each)), ...caches.map((each) => redis(each))];
assert.deepEqual(witnesses.map(({ patient }) => patient === true), [false, false, true, true]);
for (const witness of witnesses) await assert.rejects(witness.read("billing", new AbortController().signal), /away/);
console.log("done");
