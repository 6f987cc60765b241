/** Calls that overlap share a statement, and each still has the outcome that it would have alone. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { type Server, startPostgres } from "../../support/harness/servers.ts";
import { kindOf } from "../../src/contracts/failure_kind.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { administer, openClient, openPool, POSTGRES_CLIENTS, watching } from "./postgres_clients.ts";
import { attach, eventually, NEVER, serverTest } from "./support.ts";

const TABLE = "_democracy.democracy_witness";
const KEYS = Array.from({ length: 40 }, (_, n) => `k${n}`);

function swapAll(witness: Witness, expected: string | undefined, next: string, keys = KEYS): Promise<boolean>[] {
  return keys.map((key) => witness.swap(key, expected, next, NEVER));
}

function readAll(witness: Witness, keys = KEYS): Promise<(string | undefined)[]> {
  return Promise.all(keys.map((key) => witness.read(key, NEVER)));
}

/** Each runs on the same server, from which the table has been dropped. */
const CASES: Record<string, (server: Server) => Promise<void>> = {
  async "each call gets its own answer, through every client"({ url }) {
    const text = `"'\\ $1 $$ \\$ \u0001\n é 🗳 null`;
    for (const [name, open] of Object.entries(POSTGRES_CLIENTS)) {
      await using client = await open(url);
      const witness = postgres(client);
      const keys = [...KEYS, "__proto__", text];
      const even = keys.filter((_, n) => n % 2 === 0);
      await Promise.all(swapAll(witness, undefined, "", even));
      assertEquals(
        await readAll(witness, [...keys, ...keys]),
        [...keys, ...keys].map((_, n) => n % 2 ? undefined : ""),
      );
      assertEquals(await Promise.all(swapAll(witness, undefined, text, keys)), keys.map((_, n) => n % 2 === 1), name);
      assertEquals(await Promise.all(swapAll(witness, text, "last", keys)), keys.map((_, n) => n % 2 === 1), name);
      assertEquals(await readAll(witness, keys), keys.map((_, n) => n % 2 ? "last" : ""), name);
      await administer(url, `DELETE FROM ${TABLE}`);
    }
  },

  async "a burst takes few statements, and the voters' record goes ahead of it"({ url }) {
    await using pool = openPool(url);
    const sent: string[] = [];
    const witness = postgres(watching(pool, (text) => text.includes("wanted") && sent.push(text)), { proofs: false });
    await attach(witness, "billing");
    await witness.read("billing", NEVER);
    sent.length = 0;
    const keys = Array.from({ length: 1000 }, (_, n) => `k${n}`);
    await Promise.all([...swapAll(witness, undefined, "v", keys), witness.read("billing", NEVER)]);
    assertEquals([sent.length <= 4, sent.slice(0, 2).some((text) => text.includes("billing"))], [true, true]);
  },

  async "each key has one winner, within a witness and among several, at any isolation level"({ url }) {
    for (const level of ["read\\ committed", "repeatable\\ read", "serializable"]) {
      await using pool = openPool(url, { options: `-c default_transaction_isolation=${level}` });
      const witnesses = [postgres(pool), postgres(pool), postgres(pool)];
      for (let round = 0; round < 5; round++) {
        const wins = await Promise.all(
          [...witnesses, ...witnesses].flatMap((witness, n) =>
            (n % 2 ? KEYS.toReversed() : KEYS).map(async (key) =>
              await witness.swap(key, round ? `${round}` : undefined, `${round + 1}`, NEVER) ? [key] : []
            )
          ),
        );
        assertEquals(wins.flat().sort(), KEYS.toSorted(), level);
      }
      await pool.query(`DELETE FROM ${TABLE}`);
    }
  },

  async "a locked row delays only its own swap, which succeeds after a rollback"({ url }) {
    await using pool = openPool(url);
    await using holder = await openClient(url);
    const witness = postgres(pool);
    await Promise.all(swapAll(witness, undefined, "first"));
    await holder.query(`BEGIN; UPDATE ${TABLE} SET value = 'rival' WHERE key = 'k20'`);
    const swaps = swapAll(witness, "first", "second");
    assert((await Promise.all(swaps.toSpliced(20, 1))).every(Boolean));
    assert(await witness.swap("k0", "second", "third", NEVER));
    await holder.query("ROLLBACK");
    assert(await swaps[20]);
  },

  async "a text that the server refuses fails only its own swap"({ url }) {
    await using pool = openPool(url);
    const witness = postgres(pool);
    const swaps = KEYS.map((key) => witness.swap(key, undefined, key === "k20" ? "\0" : "v", NEVER));
    const failed = (await Promise.allSettled(swaps)).flatMap(({ status }, n) => status === "rejected" ? [n] : []);
    assertEquals([failed, await readAll(witness)], [[20], KEYS.map((key) => key === "k20" ? undefined : "v")]);
  },

  async "a key that another table has fails only its own swap"({ url }) {
    await using pool = openPool(url);
    await postgres(pool).swap("k20", undefined, "theirs", NEVER);
    const swaps = swapAll(postgres(pool, { table: "other" }), undefined, "v");
    assertEquals(kindOf(await assertRejects(() => swaps[20]!, Error, '"k20"')), "split");
    assert((await Promise.all(swaps.toSpliced(20, 1))).every(Boolean));
    assertEquals(await administer(url, "SELECT value FROM _democracy.other WHERE key = 'k20'"), []);
  },

  async "a swap that is aborted while it waits is never sent"({ url }) {
    await using pool = openPool(url);
    const [witness, stop] = [postgres(pool), new AbortController()];
    const swaps = swapAll(witness, undefined, "v");
    const aborted = witness.swap("aborted", undefined, "v", stop.signal);
    stop.abort(new Error("closed"));
    await assertRejects(() => aborted, Error, "closed");
    await Promise.all(swaps);
    assertEquals(await witness.read("aborted", NEVER), undefined);
  },

  async "the voters' record, which holds a key, is in no statement's text"({ url }) {
    await using pool = openPool(url);
    let sent = "";
    const witness = postgres(watching(pool, (text) => sent += text));
    const record = JSON.stringify({ "democracy-witness": 1, key: "hunter2" });
    assert(await witness.swap("k", undefined, record, NEVER) && await witness.swap("k", record, "v", NEVER));
    assertEquals([sent.includes("UPDATE"), sent.includes("hunter2")], [true, false]);
  },

  async "a statement whose answer is lost is not repeated"({ url }) {
    await using pool = openPool(url);
    const witness = postgres(watching(pool, (text) => {
      if (text.includes("},{")) throw new Error("the connection has ended");
    }));
    await witness.read("k", NEVER);
    const [, ...together] = await Promise.allSettled(swapAll(witness, undefined, "v"));
    assert(together.every(({ status }) => status === "rejected"));
  },

  async "swaps survive a crash although synchronous_commit is off"(server) {
    await using pool = openPool(server.url, { options: "-c synchronous_commit=off" });
    const witness = postgres(pool);
    for (const [expected, next] of [[undefined, "inserted"], ["inserted", "updated"]] as const) {
      await Promise.all(swapAll(witness, expected, next));
      await server.stop();
      await server.start();
      assertEquals(await eventually(() => readAll(witness)), KEYS.map(() => next));
    }
  },
};

await serverTest(["postgres"], "postgres(): calls that overlap", async ({ step }) => {
  // Only a synchronous commit reaches the log within this delay.
  await using server = await startPostgres({ settings: { fsync: "off", wal_writer_delay: "10s" } });
  for (const [name, check] of Object.entries(CASES)) {
    await administer(server.url, `DROP TABLE IF EXISTS ${TABLE}`);
    await step(name, () => check(server));
  }
});
