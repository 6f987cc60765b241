/** The option `gather` of `spread` among real processes. */

import { assertEquals } from "@std/assert";
import { install, LocalProcesses, NODE } from "./local_processes.ts";

Deno.test("processes that start after the first one leads each start only their share", async () => {
  // The times leave a busy machine room to start the processes.
  await using stage = new LocalProcesses(await install(), { timeout: 5000 });
  const start = (name) => stage.start(NODE.command, "shards.mjs", { name, gather: 25_000 });
  start("a");
  await stage.event("leads");
  for (const name of "bcd") start(name);
  await stage.until("all shards run", () => new Set(stage.all("started").map(({ message }) => message)).size === 48);
  const starts = [..."abcd"].map((name) => stage.all("started").filter((event) => event.name === name).length);
  assertEquals(starts, [12, 12, 12, 12]);
});
