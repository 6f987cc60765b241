/** Fails if a shard that has moved away keeps the state that a `WeakMap` holds for it. Needs `--expose-gc`. */

import { assertEquals } from "@std/assert";
import { setTimeout as sleep } from "node:timers/promises";
import { leadOf, onOwner } from "../../src/http/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { heapUsed } from "../../support/harness/heap.ts";

const member = new FakeDemocracy();
let held;
const shards = member.spread(["a"], { start: (shard) => void (held = new WeakRef(shard)), stop() {} });
const handle = onOwner(shards, () => "a", (request) => new Response(leadOf(request).name));
const isKept = async () => (await sleep(0), heapUsed(), held.deref() !== undefined);

await member.elect({ election: "a" });
assertEquals(await handle(new Request("http://shop.test/")).text(), "a");
assertEquals(await isKept(), true);
await member.lose({ election: "a" });
assertEquals(await isKept(), false);
await member.close();
