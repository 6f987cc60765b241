// A service whose own queries go through pg.native.
import assert from "node:assert/strict";
import { errorMonitor } from "node:events";
import process from "node:process";
import pg from "pg";
import { Democracy } from "@polis/democracy";
import { fence } from "@polis/democracy/fence";
import { runOnce } from "@polis/democracy/jobs";
import { postgres } from "@polis/democracy/witness";

const [url] = process.argv.slice(2);
const options = { connectionString: url };
const pool = new pg.native.Pool(options);

for (const client of [pool, new pg.Pool({ ...options, Client: pg.native.Client }), new pg.native.Client(options)]) {
  assert.throws(() => postgres(client), { name: "TypeError", message: /pg\.native.*Pass the database's URL/u });
}
assert.throws(() => postgres(url, { driver: pg.native }), { name: "TypeError", message: /pg\.native/u });

const member = new Democracy({
  cluster: "shop",
  source: "127.0.0.1:0",
  timeout: 3000,
  witness: postgres(url, { proofs: false }),
});
await runOnce(member, "fenced", async (run) => {
  await assert.rejects(fence(pool, run), /not in a transaction/u);
  const client = await pool.connect();
  await client.query("BEGIN");
  await (await fence(client, run)).save("done");
  await client.query("COMMIT");

  await client.query("BEGIN");
  assert.equal((await fence(client, run)).progress, "done");
  // Postgres ends the session, as it does at the fence's idle limit.
  const { rows: [{ pid }] } = await client.query("SELECT pg_backend_pid() AS pid");
  // Unlike a listener for "error", this one does not prevent the crash.
  const ended = new Promise((resolve) => client.once(errorMonitor, resolve));
  await pool.query("SELECT pg_terminate_backend($1)", [pid]);
  await ended;
  await assert.rejects(client.query("COMMIT"));
  client.release(true);
}, { retries: 0 });
await member.close();
await pool.end();
