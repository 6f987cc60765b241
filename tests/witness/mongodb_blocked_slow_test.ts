/** MongoDB logs each write that it refuses, so few may reach a server that blocks writes. */

import { assert, assertEquals, assertLessOrEqual, assertRejects } from "@std/assert";
import { administer, startMongodb } from "../../support/harness/mongodb_servers.ts";
import { mongoWitness, openMongo } from "./mongodb_support.ts";
import { eventually, NEVER, serverTest } from "./support.ts";

const PAUSE = 2000;

await serverTest(["mongodb"], "mongodb: a server that blocks writes gets few, and serves reads", async (t) => {
  await using server = await startMongodb("--replSet", "set", "--oplogSize", "50");
  const members = [{ _id: 0, host: `${server.host}:${server.port}` }];
  await administer(server, { replSetInitiate: { _id: "set", members } });
  await using client = openMongo(server.url);
  const block = (global) => administer(server, { setUserWriteBlockMode: 1, global });
  const updates = async () => (await administer(server, { serverStatus: 1 })).metrics.commands.update.total;
  const shared = { databaseName: "app", command: (...args) => client.db().command(...args) };

  for (const [key, given] of Object.entries({ "a URL": server.url, "a client that is shared": shared })) {
    await t.step(key, async () => {
      const store = mongoWitness(given);
      await eventually(() => store.swap(key, undefined, "old", NEVER));
      await block(true);
      const [before, start] = [await updates(), performance.now()];
      for (let count = 0; count < 30; count++) {
        await assertRejects(() => store.swap(key, "old", "new", NEVER), Error, "writes blocked");
        assertEquals(await store.read(key, NEVER), "old");
      }
      const pauses = (performance.now() - start) / PAUSE;
      assertLessOrEqual(await updates() - before, 1 + pauses);
      await block(false);
      assert(await eventually(() => store.swap(key, "old", "new", NEVER)));
    });
  }
});
