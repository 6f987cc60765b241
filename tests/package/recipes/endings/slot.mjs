// The recipe for a replication slot, with no more privileges than its page names.
// If the reader is a superuser, the pool's role must be one too, or Postgres refuses to end the reader's connection.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import process from "node:process";
import { it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { importRecipe, Lead, outcomeOf, until } from "./support.mjs";

const { readSlot } = await importRecipe("slot.mjs");
const { hostname: host, port } = new URL(process.env.DATABASE_URL);
const loginOf = (user) => ({ host, port, user, database: "postgres" });

/** Tests a new slot. Its reader's role has the same name. */
function scene(name, body) {
  it(name, async () => {
    const slot = `slot_${randomUUID().slice(0, 8)}`;
    const connections = ["postgres", slot, `${slot}_other`].map((user) => new pg.Pool(loginOf(user)));
    const [admin, same, other] = connections;

    /** Starts a leader, and waits until it reads or its work has ended. */
    async function start(token, { pool = same, overrides } = {}) {
      const lead = new Lead(token);
      readSlot(lead, pool, slot, async (options, { signal }) => {
        const client = new pg.Client({ ...loginOf(slot), ...options, ...overrides, replication: "database" });
        connections.push(client.on("error", () => {}));
        await client.connect();
        client.connection.on("replicationStart", () => lead.state = "reads");
        signal.addEventListener("abort", () => client.end());
        const command = `START_REPLICATION SLOT ${slot} LOGICAL 0/0 (proto_version '1', publication_names '${slot}')`;
        await client.query(command).catch((error) => signal.aborted || Promise.reject(error));
      }).then((error) => lead.state = String(error));
      await until(`leader ${token} reads or has failed`, () => lead.state);
      return lead;
    }

    try {
      await admin.query(`CREATE PUBLICATION ${slot}; CREATE USER ${slot} REPLICATION;
        CREATE USER ${slot}_other IN ROLE pg_signal_backend`);
      await admin.query("SELECT pg_create_logical_replication_slot($1, 'pgoutput')", [slot]);
      await body(start, other);
    } finally {
      await Promise.all(connections.map((each) => each.end()));
    }
  });
}

scene("a leader takes the slot from its predecessor, but not from its successor", async (start, other) => {
  assert.equal((await start(9)).state, "reads");
  assert.equal((await start(10)).state, "reads");
  const last = await start(Number.MAX_SAFE_INTEGER, { pool: other });
  assert.match((await start(11)).state, /is active for PID/u);
  assert.equal(last.state, "reads");
  await last.handOver();
});

scene("a reader with another name is left alone", async (start) => {
  await start(1, { overrides: { application_name: "backup 1" } });
  assert.match((await start(2)).state, /is active for PID/u);
});

it("a lead that ends during the query does not read", async () => {
  const lead = new Lead();
  readSlot(lead, { query: () => lead.abort() }, "slot", () => assert.fail("it should not read"));
  await lead.handOver();
});

it("the work waits for its reader, and fails with the error of a change", async () => {
  const error = new Error("bad change");
  const read = () => sleep(10).then(() => Promise.reject(error));
  assert.equal(await outcomeOf(readSlot(new Lead(), { query() {} }, "slot", read)), error);
});

it("the work fails if the stream ends by itself", async () => {
  assert.match(String(await outcomeOf(readSlot(new Lead(), { query() {} }, "slot", () => {}))), /slot has ended/u);
});
