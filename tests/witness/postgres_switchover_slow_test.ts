/** After a blue/green switchover, the former primary stays up with `default_transaction_read_only`. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { callStore, readVotersText } from "../../src/contracts/store_calls.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { leaders, quiet } from "../../support/harness/members.ts";
import { startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { TcpRelay } from "./faults/tcp_relay.ts";
import {
  administer,
  asRole,
  ending,
  openClient,
  pg,
  POSTGRES_CLIENTS,
  POSTGRES_JS_VERSIONS,
} from "./postgres_clients.ts";
import { eventually, serverTest } from "./support.ts";
import { join } from "./url_support.ts";
import { runOnce } from "../../src/jobs/mod.ts";

const NEVER = new AbortController().signal;
const SETTINGS = { settings: { fsync: "off" } };
const OUTAGE = 9000;
const OPTIONS = { cluster: "billing", timeout: 3000, outage: OUTAGE, logger: quiet, signals: [], broadcast: false };
const TABLE = "_democracy.democracy_witness";
const storeAt = (urlOrClient, driver = pg) => postgres(urlOrClient, { proofs: false, driver });

/** A pool that the witness cannot copy, and so borrows from. */
class SharedPool extends pg.Pool {
  connect(...args) {
    return super.connect(...args);
  }
}

const share = (connectionString) => ending(new SharedPool({ connectionString, max: 1, idleTimeoutMillis: 0 }));

async function readOnlyLogin({ url }) {
  await administer(url, "CREATE ROLE reader LOGIN SUPERUSER; ALTER ROLE reader SET default_transaction_read_only = on");
  return asRole(url, "reader");
}

await serverTest(["postgres"], "a read-only session serves readers, and fails a member's reads", async (t) => {
  await using server = await startPostgres(SETTINGS);
  await storeAt(server.url).swap("billing", undefined, "text", NEVER);
  const url = await readOnlyLogin(server);
  const assertServesOnlyReaders = async (store) => {
    assertEquals(await readVotersText(store, "billing"), "text");
    {
      using _member = await join(store);
      await assertRejects(() => store.read("billing", NEVER), Error, "session is read-only");
    }
    assertEquals(await eventually(() => store.read("billing", NEVER)), "text");
  };
  for (const [name, open] of Object.entries({ ...POSTGRES_CLIENTS, "a shared pool": share })) {
    await t.step(name, async () => {
      await using client = await open(url);
      await assertServesOnlyReaders(postgres(client, { proofs: false }));
    });
  }
  await t.step("a URL", async () => {
    for (const driver of [pg, ...POSTGRES_JS_VERSIONS]) await assertServesOnlyReaders(storeAt(url, driver));
  });

  await t.step("a wrapper that replaces the signal", async () => {
    const store = storeAt(url);
    const wrapper = { read: (key, signal) => store.read(key, AbortSignal.any([signal])) };
    assertEquals(await readVotersText(wrapper, "billing"), "text");
    const closed = new AbortController();
    const user = { timeout: 1000, signal: closed.signal, warn() {} };
    const limits = { ...user, user, clock: SYSTEM_CLOCK, priority: "voters" };
    await assertRejects(() => callStore(wrapper, limits, ({ read }) => read("billing")), Error, "session is read-only");
    assertEquals(await storeAt(url).read("billing", NEVER), "text", "another store has no member");
    closed.abort();
  });

  await t.step("a wrapper that hides the caller gets any text but the voters' record", async () => {
    await storeAt(server.url).swap("voters", undefined, '{"democracy-witness":1}', NEVER);
    await assertRejects(() => storeAt(url).read("voters", NEVER), Error, "session is read-only");
  });

  await t.step("a new member gets past a finished runOnce", async () => {
    let runs = 0;
    for (const login of [server.url, url]) {
      await using member = new Democracy({
        ...OPTIONS,
        cluster: "shop",
        source: "127.0.0.1:0",
        witness: storeAt(login),
      });
      await runOnce(member, "migration", () => runs++, { signal: AbortSignal.timeout(60_000) });
    }
    assertEquals(runs, 1);
  });
});

await serverTest(["postgres"], "read-only sessions in the application's pool are replaced", async (t) => {
  await using server = await startPostgres(SETTINGS);
  await storeAt(server.url).swap("billing", undefined, "text", NEVER);
  const url = await readOnlyLogin(server);

  await t.step("reads of jobs replace at most ten connections of a shared pool in two seconds", async () => {
    await using pool = share(url);
    const store = postgres(pool, { proofs: false });
    using _member = await join(store);
    const start = performance.now();
    let removed = 0;
    pool.on("remove", () => removed++);
    for (let reads = 0; removed < 21; reads++, await sleep(20)) {
      assert(reads < 1000, "the connection should be replaced");
      await store.read("billing/jobs/a", NEVER, { priority: "job" });
    }
    assert(performance.now() - start > 3900);
  });

  await t.step("each read-only session of a shared pool fails only one read", async () => {
    await using pool = ending(new SharedPool({ connectionString: server.url }));
    const writable = await pool.connect();
    await writable.query("ALTER ROLE postgres SET default_transaction_read_only = on");
    const stale = await Promise.all([1, 2, 3].map(() => pool.connect()));
    await writable.query("ALTER ROLE postgres RESET ALL");
    for (const connection of [writable, ...stale]) connection.release();
    const store = postgres(pool, { proofs: false });
    using _member = await join(store);
    for (const _ of stale) await assertRejects(() => store.read("billing", NEVER), Error, "session is read-only");
    assertEquals(await store.read("billing", NEVER), "text");
  });

  await t.step("a shared pool loses a connection only if a member finds it read-only", async () => {
    for (const [login, hasMember, isKept] of [[server.url, true, true], [url, false, true], [url, true, false]]) {
      await using pool = share(login);
      const backend = async () => (await pool.query("SELECT pg_backend_pid() AS pid")).rows[0].pid;
      const before = await backend();
      const store = postgres(pool, { proofs: false });
      using _member = hasMember ? await join(store) : undefined;
      await Promise.allSettled([store.read("billing", NEVER)]);
      assertEquals(await backend() === before, isKept);
    }
  });
});

await serverTest(
  ["postgres"],
  "a leader on the former primary stops before one on the new primary begins",
  async () => {
    await using blue = await startPostgres(SETTINGS);
    await using green = await startPostgres(SETTINGS);
    using name = new TcpRelay(blue.port);
    const url = blue.url.replace(`:${blue.port}`, `:${await name.listen()}`);
    const sources = await freeAddresses(2);
    await using former = new Democracy({ ...OPTIONS, source: sources[0], witness: storeAt(url) });
    await until("the first member leads", () => former.isLeader(), 60_000);

    await administer(blue.url, "ALTER DATABASE postgres SET default_transaction_read_only = on");
    name.cut();
    await using copier = await openClient(blue.url);
    // A write that has already arrived must not commit after the copy.
    await copier.query(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
      WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()`);
    for (const { key, value } of (await copier.query(`TABLE ${TABLE}`)).rows) {
      assert(await storeAt(green.url).swap(key, undefined, value, NEVER));
    }
    await using next = new Democracy({ ...OPTIONS, source: sources[1], witness: storeAt(green.url) });
    await until("the new member leads", () => next.isLeader(), 60_000);
    assert(!former.isLeader());
    await until("it names the cause", () => /read-only/u.test(former.quorum().witness.error), 60_000);

    // The name moves, and open connections stay where they are.
    name.divert(green);
    await until("the former leader has joined through the new primary", () => {
      assert(leaders([former, next]).length <= 1);
      return former.quorum().witness.error === null && former.id in next.nodes() && former.leader() !== null;
    }, 60_000);
  },
);

await serverTest(["postgres"], "an observer with a read-only login follows the leader beyond an outage", async () => {
  await using server = await startPostgres(SETTINGS);
  const peers = await freeAddresses(2);
  const options = { ...OPTIONS, peers, secret: crypto.randomUUID() };
  await using leader = new Democracy({ ...options, source: peers[0], witness: storeAt(server.url) });
  await until("one leads", () => leader.isLeader(), 60_000);
  const witness = storeAt(await readOnlyLogin(server));
  await using observer = new Democracy({ ...options, source: peers[1], witness, eligible: false });
  const follows = () => observer.isReady() && observer.leader()?.id === leader.id;
  await until("the observer follows", follows, 60_000);
  await sleep(1.5 * OUTAGE);
  await until("the observer still follows", follows, 60_000);
});

await serverTest(["postgres", "pgbouncer"], "a SET that a pooler leaks counts only on a read-only server", async () => {
  await using server = await startPostgres(SETTINGS);
  await using pooler = await startPgBouncer(server, { settings: { default_pool_size: "1" } });
  const store = storeAt(pooler.url);
  using _member = await join(store);
  await store.swap("billing", undefined, "text", NEVER);
  await administer(pooler.url, "SET default_transaction_read_only = on");
  assertEquals(await store.read("billing", NEVER), "text");
  assertEquals(
    await administer(pooler.url, "SHOW transaction_read_only"),
    ["on"],
    "the other client keeps its setting",
  );
  await administer(server.url, "ALTER SYSTEM SET default_transaction_read_only = on");
  await administer(server.url, "SELECT pg_reload_conf()");
  await eventually(() => assertRejects(() => store.read("billing", NEVER), Error, "session is read-only"));
});
