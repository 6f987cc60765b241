// A service under a preloaded agent. It passes each driver's client to a member, which warns if it has to share it.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import process from "node:process";
import { Democracy } from "@polis/democracy";
import { fence } from "@polis/democracy/fence";
import { runOnce } from "@polis/democracy/jobs";
import * as stores from "@polis/democracy/witness";

const [extension, postgresUrl, mysqlUrl, redisUrl, mongodbUrl] = process.argv.slice(2);
const load = extension === "cjs" ? createRequire(import.meta.url) : async (name) => (await import(name)).default;
const { traced, flush } = globalThis;
const SHARES = /shares/u;

/** Runs `work` as a job of a member that has this client, and returns the member's warnings. */
async function warningsOf(kind, client, work = () => {}) {
  const warnings = [];
  const warn = (...values) => warnings.push(values.find((value) => typeof value === "string"));
  const member = new Democracy({
    cluster: randomUUID(),
    logger: { debug() {}, info() {}, warn, error: warn },
    source: "127.0.0.1:0",
    timeout: 60_000,
    witness: stores[kind](client, { proofs: false }),
  });
  await runOnce(member, "job", work, { retries: 0 }).finally(() => member.close());
  return warnings;
}

/** Checks that the member has its own connections, and that `fence` accepts a transaction and refuses the pool. */
async function checkSql(kind, client, pool, transaction) {
  const warnings = await warningsOf(kind, client, async (run) => {
    await transaction(async (tx) => await (await fence(tx, run)).save("done"));
    await transaction(async (tx) => assert.equal((await fence(tx, run)).progress, "done"));
    await assert.rejects(fence(pool, run), TypeError);
  });
  assert.deepEqual(warnings, []);
}

const transactionIn = (borrow) => async (work) => {
  const connection = await borrow();
  await connection.query("BEGIN");
  await work(connection);
  await connection.query("COMMIT");
  connection.release();
};

const CHECKS = {
  async pg() {
    const { Pool } = await load("pg");
    const pool = new Pool({ connectionString: postgresUrl });
    await traced(() => pool.query("SELECT 1 AS pg_marker"));
    await checkSql("postgres", pool, pool, transactionIn(() => pool.connect()));
    await pool.end();
  },

  async "pg with the application's connect"() {
    const { Pool } = await load("pg");
    const { connect } = Pool.prototype;
    const assertShared = async (pool) => {
      assert.match((await warningsOf("postgres", pool)).join(), SHARES);
      await pool.end();
    };
    class AppPool extends Pool {
      connect(callback) {
        return super.connect(callback);
      }
    }
    const options = { connectionString: postgresUrl };
    await assertShared(new AppPool(options));
    await assertShared(Object.assign(new Pool(options), { connect: AppPool.prototype.connect }));
    Pool.prototype.connect = function (callback) {
      return connect.call(this, callback);
    };
    await assertShared(new Pool(options)).finally(() => Pool.prototype.connect = connect);
  },

  async postgres() {
    const sql = (await load("postgres"))(postgresUrl, { onnotice() {} });
    await checkSql("postgres", sql, sql, (work) => sql.begin(work));
    await sql.end();
  },

  async knex() {
    const knex = (await load("knex"))({ client: "pg", connection: postgresUrl });
    await checkSql("postgres", postgresUrl, knex, (work) => knex.transaction(work));
    await knex.destroy();
  },

  async mysql2() {
    const pool = (await load("mysql2")).createPool(mysqlUrl);
    await traced(() => pool.promise().query("SELECT 1 AS mysql2_marker"));
    await checkSql("mysql", pool, pool, transactionIn(() => pool.promise().getConnection()));
    await pool.promise().end();
  },

  async "mysql2/promise"() {
    const pool = (await load("mysql2/promise")).createPool(mysqlUrl);
    await checkSql("mysql", pool, pool, transactionIn(() => pool.getConnection()));
    await pool.end();
  },

  async ioredis() {
    const client = new (await load("ioredis"))(redisUrl);
    await traced(() => client.get("ioredis_marker"));
    assert.deepEqual(await warningsOf("redis", client), []);
    await client.quit();
  },

  async redis() {
    const client = await (await load("redis")).createClient({ url: redisUrl }).connect();
    await traced(() => client.get("node_redis_marker"));
    assert.deepEqual(await warningsOf("redis", client), []);
    await client.quit();
  },

  async mongodb() {
    const client = await new (await load("mongodb")).MongoClient(mongodbUrl).connect();
    await traced(() => client.db().collection("mongodb_marker").findOne());
    assert.deepEqual(await warningsOf("mongodb", client), []);
    await client.close();
  },
};

let hasFailed = false;
for (const [name, check] of Object.entries(CHECKS)) {
  await check().catch((error) => {
    console.log(`${name}:`, error);
    hasFailed = true;
  });
}
await flush();
// A failed check leaves its client open.
if (hasFailed) process.exit(1);
