// A service under a preloaded agent, whose members have no secret. It prints their keys, and the markers of its own
// calls, which the agent must report.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createRequire } from "node:module";
import process from "node:process";
import { Democracy } from "@polis/democracy";
import { runOnce } from "@polis/democracy/jobs";
import { kubernetesStore } from "@polis/democracy/kubernetes";
import * as stores from "@polis/democracy/witness";

const require = createRequire(import.meta.url);
const [scene, url] = process.argv.slice(2);
const { traced, flush } = globalThis;
const outside = AsyncLocalStorage.snapshot();
const [keys, markers, calls] = [[], [], []];

/** Makes one of the application's calls. Markers have no digits, which an agent may remove. */
function mark(call, place) {
  const marker = `marker_${"x".repeat(markers.length)}_${place}`;
  markers.push(marker);
  calls.push(traced(async () => await call(marker)));
  return calls.at(-1);
}

/** Runs a member on the witness, and makes `call` wherever the library runs the application's code. */
async function play(witness, call) {
  const cluster = `cluster-${randomUUID()}`;
  const logger = { debug() {}, info() {}, warn: () => mark(call, "logger"), error() {} };
  const member = new Democracy({ cluster, logger, patient: false, source: "127.0.0.1:0", timeout: 3000, witness });
  member.on("elected", () => mark(call, "listener"));
  await new Promise((resolve) => member.lead(() => mark(call, "lead").then(resolve)));
  await runOnce(member, "job", () => mark(call, "job"));
  keys.push(/"key":"(\w{16,})"/u.exec(await witness.read(cluster, new AbortController().signal))[1]);
  await member.close();
  await mark(call, "after");
  await Promise.all(calls);
}

/** Plays with the store's URL, and then with the application's client. */
async function playBoth(kind, driver, client, call) {
  await play(stores[kind](url, { driver, proofs: false }), call);
  // Some integrations record a call only if it has a parent span.
  await traced(() => play(stores[kind](client, { proofs: false }), call));
}

/** For stores that are reached by HTTP, the application's call is a request to a server of its own. */
async function playOverHttp(witness) {
  const http = require("node:http");
  const server = http.createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const get = (marker) => once(http.get(`http://127.0.0.1:${server.address().port}/${marker}`), "response");
  await play(witness, async (marker) => await once((await get(marker))[0].resume(), "end"));
  server.close();
}

const SCENES = {
  async pg() {
    const driver = require("pg");
    const pool = new driver.Pool({ connectionString: url });
    await playBoth("postgres", driver, pool, (marker) => pool.query(`SELECT 1 AS ${marker}`));
    await pool.end();
    // The witness cannot copy this pool, so it opens the only connection, and hands it to a query that waits.
    const shared = new driver.Pool({ connectionString: url, max: 1 });
    const query = (marker) => shared.query(`SELECT 1 AS ${marker}`);
    const connect = shared.connect.bind(shared);
    shared.connect = (done) => done ? connect(done) : connect().finally(() => void outside(mark, query, "beside"));
    await play(stores.postgres(shared, { proofs: false }), query);
    // This callback may run in the context of the socket.
    await new Promise((resolve) => shared.query("SELECT 1", () => resolve(mark(query, "callback"))));
    await shared.end();
  },

  async postgres() {
    const { default: driver } = await import("postgres");
    // The query for the types would look like one of the member's.
    const sql = driver(url, { fetch_types: false, onnotice() {} });
    await playBoth("postgres", driver, sql, (marker) => sql.unsafe(`SELECT 1 AS ${marker}`));
    await sql.end();
  },

  async mysql2() {
    const driver = require("mysql2/promise");
    const pool = driver.createPool(url);
    await playBoth("mysql", driver, pool, (marker) => pool.query(`SELECT 1 AS ${marker}`));
    await pool.end();
  },

  async ioredis() {
    const Redis = require("ioredis");
    const client = new Redis(url, { enableAutoPipelining: true });
    const get = (marker) => client.get(marker);
    // The application's command follows the witness's question for the database in the same tick.
    const call = client.call.bind(client);
    client.call = (...values) => [call(...values), outside(mark, get, "beside")][0];
    await once(client, "ready");
    await playBoth("redis", Redis, client, get);
    await client.quit();
  },

  async redis() {
    const driver = require("redis");
    const client = await driver.createClient({ url }).connect();
    await playBoth("redis", driver, client, (marker) => client.get(marker));
    await client.quit();
  },

  async mongodb() {
    const driver = require("mongodb");
    const client = await new driver.MongoClient(url).connect();
    await playBoth("mongodb", driver, client, (marker) => client.db().collection(marker).findOne());
    await client.close();
  },

  s3: () => playOverHttp(stores.s3(url, { driver: require("@aws-sdk/client-s3"), proofs: false })),

  kubernetes: () => playOverHttp(kubernetesStore({ ...JSON.parse(url), name: "records" })),
};

await SCENES[scene]();
assert(markers.some((marker) => marker.endsWith("listener")));
await flush();
console.log(JSON.stringify({ keys, markers }));
