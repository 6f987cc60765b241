/** What the adapter does around its scripts. The scripts themselves need a server: see `redis_slow_test.ts`. */

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { callStore } from "../../src/contracts/store_calls.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { storeUrlIn } from "../../src/witness/connection/kinds.ts";
import { redisCopies } from "../../src/witness/redis/copies.ts";
import { throughNodes } from "../../src/witness/redis/link.ts";
import { assertSwapsExactly, linkOf } from "./stand_ins/links.ts";
import { NEVER } from "./support.ts";

/** Plays the three scripts on the keys of one database. */
function evaluate({ keys, info = "" }, script, key, values) {
  const [next, expected] = values.map((bytes) => Buffer.from(bytes).toString());
  if (script.includes("info('memory')")) return [info];
  if (!script.includes("'SET'")) return keys.has(key) ? [keys.get(key)] : [];
  if (keys.get(key) !== expected) return [];
  keys.set(key, next);
  return ["stored"];
}

const database = (info?) => ({ keys: new Map(), info });
const on = (server) => (script, key, values) => Promise.resolve(evaluate(server, script, key, values));

/** Clients that cannot be copied, each of which passes a script, its key and its values to `run`. */
const CLIENTS = {
  ioredis: (run) => ({ status: "ready", defineCommand() {}, eval: (lua, _, key, ...values) => run(lua, key, values) }),
  redis: (run) => ({ isOpen: true, eval: (lua, { keys, arguments: values }) => run(lua, keys[0], values) }),
  "a cluster of redis 4": (run) => ({
    isOpen: true,
    getSlotMaster() {},
    eval: () => Promise.reject(new Error("MOVED")),
    sendCommand: (route, isReadOnly, [, lua, , key, ...values]) =>
      route === key && !isReadOnly ? run(lua, key, values) : Promise.reject(new Error("MOVED")),
  }),
};

for (const [name, clientOf] of Object.entries(CLIENTS)) {
  Deno.test(`redis: through ${name}, a swap stores its text only in place of the expected one`, async () => {
    const server = database();
    await assertSwapsExactly(await linkOf(redisCopies(clientOf(on(server)))));
    assertEquals(server.keys.get("democracy:a for a"), "next");
  });

  Deno.test(`redis: through ${name}, a tracer that prints the arguments shows no record`, async () => {
    let printed;
    const link = await linkOf(redisCopies(clientOf((_script, _key, values) => {
      printed = [values.join(), JSON.stringify(values)];
      return Promise.resolve([]);
    })));
    await link.swap("k", "old", "new");
    assertEquals(printed, ["(hidden),(hidden)", '["(hidden)","(hidden)"]']);
  });

  Deno.test(`redis: through ${name}, an error or an odd reply is no missing record, success or mismatch`, async () => {
    const replies = [null, "QUEUED", [1]].map((reply) => () => Promise.resolve(reply));
    for (const run of [() => Promise.reject(new Error("READONLY")), ...replies]) {
      const link = await linkOf(redisCopies(clientOf(run)));
      await assertRejects(() => link.read("k"));
      await assertRejects(() => link.swap("k", undefined, "text"));
    }
  });
}

Deno.test("redis: a call that is aborted while its client connects is never sent", async () => {
  const server = database();
  const client = { ...CLIENTS.ioredis(on(server)), status: "reconnecting" };
  const stop = new AbortController();
  const swap = (await linkOf(redisCopies(client))).swap("k", undefined, "text", stop.signal);
  client.status = "ready";
  stop.abort();
  await assertRejects(() => swap);
  assertEquals(server.keys.size, 0);
});

Deno.test("redis: the witness follows its client into another database, before it reads the voters' record", async () => {
  const databases = ["zero", "one", "two"].map((text) => ({ keys: new Map([["democracy:k", text]]) }));
  const clientIn = (db) => {
    const client = Object.assign(new EventEmitter(), CLIENTS.ioredis((...call) => on(databases[client.db])(...call)), {
      db,
      call: () => Promise.resolve(`id=7 db=${client.db} sub=0`),
      duplicate: ({ db = 0 }) => clientIn(db),
      connect: () => Promise.resolve(),
    });
    return client;
  };
  const client = clientIn(1);
  const link = await linkOf(redisCopies(client));
  const limits = { clock: new VirtualClock(1), timeout: 1000, signal: NEVER, priority: "voters" };
  const read = () => callStore(link, limits, (store) => store.read("k"));
  assertEquals([await read(), link.events], ["one", []]);
  client.db = 2;
  assertEquals([await read(), link.events], ["two", ["lost"]]);
});

Deno.test("redis: a script follows a redirection, and is not sent again after another error", async () => {
  const server = database();
  const sent = [];
  const answers = { 1: () => Promise.reject(new Error("MOVED 7 :2")), 2: on(server) };
  const open = (_url, _host, port) =>
    Promise.resolve(CLIENTS.ioredis((...call) => (sent.push(port), answers[port](...call))));
  const link = await linkOf(throughNodes(open)(storeUrlIn("redis://127.0.0.1:1", "It"), {}));
  assert(await link.swap("k", undefined, "A") && await link.swap("k", "A", "B"));
  answers[2] = () => Promise.reject(new Error("Connection is closed"));
  await assertRejects(() => link.swap("k", "B", "C"), Error, "closed");
  assertEquals(sent, [1, 2, 2, 2]);
});

Deno.test("redis: settings that can lose the record get one warning", async () => {
  const cases = {
    "maxmemory:9\nmaxmemory_policy:allkeys-lru\naof_enabled:1": /^[^\n]*evict[^\n]*$/u,
    "maxmemory:0\nmaxmemory_policy:allkeys-lru\naof_enabled:1": /^$/u,
    "maxmemory:9\nmaxmemory_policy:volatile-lru\naof_enabled:0": /^[^\n]*append-only[^\n]*$/u,
  };
  for (const [info, expected] of Object.entries(cases)) {
    const link = await linkOf(redisCopies(CLIENTS.redis(on(database(info)))));
    for (const key of ["a", "b"]) await link.read(key);
    assertMatch(link.events.join("\n"), expected);
  }
});
