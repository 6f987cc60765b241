/**
 * Three members keep writes in the memory of twelve shards, and save them in `stop`. Their database is the witness too,
 * and goes away at random. The judge knows only the confirmed writes and the table.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { fence } from "../../src/fence/mod.ts";
import { mysql, postgres } from "../../src/witness/mod.ts";
import { BLOCKED } from "../../support/harness/blocked.ts";
import { logged } from "../../support/harness/logged.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { Random } from "../../support/simulate/world/random.ts";
import { TcpRelay } from "../witness/faults/tcp_relay.ts";
import { promises } from "../witness/mysql_clients.ts";
import { pg } from "../witness/postgres_clients.ts";
import { MYSQL_TABLE, openDatabase } from "./support.ts";

const NAMES = Array.from({ length: 12 }, (_, n) => `shard-${n}`);
const WAIT = 120_000;

/** The application, which all members share. */
function serviceOn(db) {
  const confirmed = new Map(NAMES.map((name) => [name, []]));
  /** The writes of saves that broke after the fence. They may be lost. */
  const unsure = new Set();
  const [states, serving, stale] = [new WeakMap(), new Map(), []];
  let nextId = 0;
  async function fenced(shard, work) {
    const tx = await (db.isPostgres ? db.pool.connect() : db.pool.getConnection());
    try {
      await tx.query("BEGIN");
      await fence(tx, shard);
      const result = await work(tx);
      await tx.query("COMMIT");
      tx.release();
      return result;
    } catch (error) {
      db.isPostgres ? tx.release(true) : tx.destroy();
      throw error;
    }
  }
  const handlers = {
    async start(shard) {
      const rows = await fenced(shard, (tx) => db.rows(`SELECT id FROM writes WHERE shard = '${shard.name}'`, tx));
      if (shard.signal.aborted) return;
      const loaded = new Set(rows.map(({ id }) => id));
      stale.push(...confirmed.get(shard.name).filter((id) => !loaded.has(id)));
      serving.set(shard.name, shard);
      states.set(shard, []);
    },
    async stop(shard) {
      if (serving.get(shard.name) === shard) serving.delete(shard.name);
      const ids = states.get(shard) ?? [];
      if (ids.length === 0) return;
      await fenced(shard, (tx) => {
        for (const id of ids) unsure.add(id);
        return tx.query(`INSERT INTO writes VALUES ${ids.map((id) => `('${shard.name}', ${id})`)}`);
      });
      for (const id of ids) unsure.delete(id);
    },
  };
  function writeAll() {
    for (const [name, shard] of serving) {
      states.get(shard).push(++nextId);
      confirmed.get(name).push(nextId);
    }
  }
  async function judge() {
    const stored = (await db.rows("SELECT id FROM writes")).map(({ id }) => id);
    const once = new Set(stored);
    const missing = [...confirmed.values()].flat().filter((id) => !once.has(id));
    const lost = [...missing, ...stale].filter((id) => !unsure.has(id)).length;
    return { twice: stored.length - once.size, lost, confirmed: nextId, brokenAfterFence: missing.length - lost };
  }
  return { handlers, serving, unsure, writeAll, judge };
}

/** Crashes the server `restarts` times, for longer than a lease, and then cuts it off briefly in `drains` drains. */
export async function runOutages(server, seed, { restarts, drains }) {
  const random = new Random(seed);
  using relay = new TcpRelay(server.port);
  const url = server.url.replace(`:${server.port}/`, `:${await relay.listen()}/`);
  await using db = openDatabase(url);
  if (db.isPostgres) db.pool.on("connect", (client) => client.on("error", () => {}));
  else await db.rows(MYSQL_TABLE.replace("TABLE", "TABLE IF NOT EXISTS"));
  await db.rows("DROP TABLE IF EXISTS writes");
  await db.rows("CREATE TABLE writes (shard varchar(20), id int)");

  const { handlers, serving, unsure, writeAll, judge } = serviceOn(db);
  const { warnings, logger } = logged();
  let failures = 0;
  await using stack = new AsyncDisposableStack();
  const options = { ...BLOCKED, cluster: `seed-${seed}`, patience: 15_000, logger, onWorkError: () => failures++ };
  const [witnessOf, driver] = db.isPostgres ? [postgres, pg] : [mysql, promises];
  const members = [0, 1, 2].map(() =>
    stack.use(new Democracy({ ...options, witness: witnessOf(url, { driver, proofs: false }) }))
  );
  const spreads = members.map((member) => member.spread(NAMES, handlers));
  const writer = stack.adopt(setInterval(writeAll, 100), clearInterval);
  const served = () => until("all shards serve", () => serving.size === NAMES.length, WAIT);

  for (let round = 0; round < restarts; round++) {
    const isEven = () => spreads.every((spread) => spread.owned().length === NAMES.length / spreads.length);
    await until("no shard moves", () => isEven() && serving.size === NAMES.length, WAIT);
    await sleep(random.between(200, 2000));
    await server.stop();
    await until("the shards end", () => serving.size === 0, WAIT);
    await sleep(random.between(0, 4000));
    await server.start();
    await served();
    assertEquals([...unsure], [], "no save was under way");
  }
  for (let round = 0; round < drains; round++) {
    await served();
    writeAll();
    const owner = members[spreads.findIndex((spread) => spread.owned().length > 0)];
    const lead = random.between(-10, 10);
    const drained = sleep(Math.max(0, lead)).then(() => owner.update({ eligible: false }));
    await sleep(Math.max(0, -lead));
    const restore = relay.divert();
    relay.cut();
    await sleep(random.between(100, 1500));
    restore();
    await drained;
    await owner.update({ eligible: true });
  }
  await served();
  clearInterval(writer);
  await Promise.all(spreads.map((spread) => spread.close()));

  const { twice, lost, ...counts } = await judge();
  assertEquals({ twice, lost }, { twice: 0, lost: 0 }, warnings.join("\n"));
  assert(failures >= restarts * NAMES.length, `only ${failures} calls have failed`);
  return { ...counts, failures };
}
