/**
 * The programs of docs/guides/state-in-memory.md when an owner crashes or freezes, when connections die, and with a
 * year's data.
 */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { once } from "node:events";
import process from "node:process";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { missingServer, startPostgres } from "../../../../support/harness/servers.ts";
import { sleep } from "../../../../support/harness/waiting.ts";
import { skipIf } from "../../../tools.ts";
import { TcpRelay } from "../../../witness/faults/tcp_relay.ts";
import { ask, CLIENTS, ROOMS, Rooms, shardOfSql } from "./rooms.ts";

Deno.test(skipIf(await missingServer("postgres"), "the manual's rooms under faults"), async (t) => {
  await using postgres = await startPostgres();
  await using rooms = new Rooms();
  using relay = new TcpRelay(postgres.port);
  await rooms.prepareFor(postgres.url.replace(`:${postgres.port}/`, `:${await relay.listen()}/`));
  /** Waits until the fence's rows show that `count` replicas have loaded equal shares. */
  async function untilOwners(count) {
    const statement = `SELECT count(*) FROM (SELECT FROM _democracy.democracy_fence GROUP BY member
      HAVING count(*) >= 64 / ${count}) AS owners`;
    // The first load creates the table.
    const hasTable = async () => (await rooms.sql("SELECT to_regclass('_democracy.democracy_fence')")).trim() !== "";
    for (let tries = 0; !await hasTable() || Number(await rooms.sql(statement)) !== count; tries++, await sleep(200)) {
      assert(tries < 900, `${count} replicas should own the shards: ${rooms.output}`);
    }
  }

  for (const signal of ["SIGKILL", "SIGSTOP"]) {
    await t.step(`${signal} fails only requests that had reached the owner, and loses no stored write`, async () => {
      await rooms.begin("stores", "Express");
      const failures = await rooms.postDuring(async () => {
        await rooms.until("every room has a write", () => rooms.confirmed.size === ROOMS.length);
        await untilOwners(3);
        const victim = rooms.route.pop();
        process.kill(victim.pid, signal);
        await untilOwners(2);
        for (const room of ROOMS) assertEquals((await ask(rooms.route[0], "GET", `/rooms/${room}`)).status, 200);
        if (signal === "SIGKILL") return;
        process.kill(victim.pid, "SIGCONT");
        rooms.route.push(victim);
        await untilOwners(3);
      });
      assert(failures.length <= CLIENTS && !failures.some(({ status }) => status === 503), JSON.stringify(failures));
      assertEquals(await rooms.stopAndFindLosses(), [], rooms.output);
    });
  }

  await t.step("shards whose loads get dead connections come up again", async () => {
    await rooms.begin("stores", "Express");
    await untilOwners(3);
    // The writes leave idle connections in each pool.
    await Promise.all(ROOMS.map((room) => ask(rooms.route[0], "POST", `/rooms/${room}`)));
    relay.silence();
    process.kill(rooms.route.pop().pid, "SIGTERM");
    await untilOwners(2);
    assertMatch(rooms.output, /Query read timeout/u);
    for (const room of ROOMS) assertEquals((await ask(rooms.route[0], "GET", `/rooms/${room}`)).text, "1");
  });

  await t.step("a deploy with a million rooms loses nothing, and neither does a change to 16 shards", async () => {
    await rooms.begin(
      "saves",
      "Express",
      `INSERT INTO rooms SELECT ${shardOfSql("'old-' || n")}, 'old-' || n, 7
      FROM generate_series(1, 1000000) AS n`,
    );
    assertEquals(await rooms.postDuring(() => rooms.deploy("Express")), [], rooms.output);
    assertEquals(await rooms.stopAndFindLosses(), [], rooms.output);
    rooms.edit("rooms_store.mjs", "length: 64", "length: 16");
    rooms.add(await docBlock("js", "// rooms_move.mjs"));
    assertEquals(await once(rooms.start(["node", "rooms_move.mjs"], { DATABASE_URL: postgres.url }), "exit"), [
      0,
      null,
    ]);
    const [replica] = await Promise.all([rooms.addReplica("Express"), rooms.addReplica("Express")]);
    for (const [room, { highest }] of [["old-654321", { highest: 7 }], ...rooms.confirmed]) {
      assertEquals(await ask(replica, "GET", `/rooms/${room}`), { status: 200, text: `${highest}` });
    }
  });
});
