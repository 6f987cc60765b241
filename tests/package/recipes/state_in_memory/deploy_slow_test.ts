/**
 * The programs of docs/guides/state-in-memory.md in a rolling deploy. `faults_nightly_test.ts` has crashes and freezes.
 */

import { assert, assertEquals } from "@std/assert";
import { missingServer, startPostgres } from "../../../../support/harness/servers.ts";
import { ifFull, inFullRun } from "../../../../support/base/full_run.ts";
import { skipIf } from "../../../tools.ts";
import { ask, CLIENTS, ROOMS, Rooms, VERSIONS } from "./rooms.ts";

Deno.test(skipIf(await missingServer("postgres"), "the manual's rooms lose no write in a deploy"), async (t) => {
  await using postgres = await startPostgres();
  await using rooms = new Rooms();
  await rooms.prepareFor(postgres.url);
  async function assertNoLoss() {
    assert(rooms.confirmed.size > 0);
    assertEquals(await rooms.stopAndFindLosses(), [], rooms.output);
  }

  // Both versions and all four servers meet, as in a deploy that changes them.
  const steps = [["saves", "Express", "stores", "Hono"], ...inFullRun(["stores", "Deno", "saves", "Bun"])];
  for (const [version, server, nextVersion, nextServer] of steps) {
    await t.step(`from ${server}, which ${version}, to ${nextServer}, which ${nextVersion}`, async () => {
      await rooms.begin(version, server);
      const failures = await rooms.postDuring(async () => {
        await rooms.until("every room has a write", () => rooms.confirmed.size === ROOMS.length);
        rooms.write("rooms.mjs", VERSIONS[nextVersion]);
        await rooms.deploy(nextServer);
      });
      assertEquals(failures, [], rooms.output);
      for (const [index, replica] of rooms.route.entries()) {
        const post = async (path, body) => await ask(replica, "POST", path, body);
        assertEquals(await post("/messages", '{"room":"body"}'), { status: 200, text: `${index + 1}` });
        assertEquals(await post("/invites/to-invite"), { status: 200, text: `${index + 1}` });
        assertEquals((await ask(replica, "GET", "/rooms/body")).text, `${index + 1}`);
        for (const bad of [["/messages", "{"], ["/messages", '{"room":1}'], ["/invites/old"], ["/rooms/a%00"]]) {
          assertEquals((await post(...bad)).status, 404, bad.join());
        }
      }
      await assertNoLoss();
    });
  }

  await ifFull(t.step)("with WebSockets", async () => {
    await rooms.begin("saves", "sockets");
    let connections = 0;
    async function chat(replica, room, over) {
      const { status, text } = await ask(replica, "GET", `/rooms/${room}`);
      if (status !== 200) return;
      const socket = new WebSocket(`${text}/rooms/${room}`);
      socket.onmessage = ({ data }) => rooms.confirm(room, Number(data));
      socket.onopen = () => connections += 1;
      const timer = setInterval(() => {
        if (socket.readyState === WebSocket.OPEN) over.aborted ? socket.close() : socket.send("hello");
      }, 20);
      await new Promise((resolve) => socket.onclose = resolve);
      clearInterval(timer);
    }
    await rooms.during(
      async () => {
        await rooms.until("the clients have begun", () => rooms.confirmed.size >= CLIENTS);
        await rooms.deploy("sockets");
      },
      chat,
    );
    assert(connections >= 2 * CLIENTS, "every client should have moved");
    await assertNoLoss();
  });
});
