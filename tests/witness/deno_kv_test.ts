/// <reference lib="deno.unstable" />
import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { sleep } from "../../support/harness/waiting.ts";
import { denoKv, type DenoKvClient } from "../../src/witness/deno_kv.ts";
import { fileRisk } from "../../src/witness/deno_kv/sharing.ts";
import { storeUrlIn } from "../../src/witness/connection/kinds.ts";
import { entryLink } from "../../src/witness/deno_kv/entries.ts";
import { NEVER } from "./support.ts";
import { join } from "./url_support.ts";
import { assertOneWinner, assertSwapsExactly, linkOf } from "./stand_ins/links.ts";

const PLAIN = { proofs: false };
const KEY = ["democracy", "billing"];
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Returns a client on which `interfere` runs after the first read. */
function interrupted(kv: Deno.Kv, interfere: () => Promise<unknown>): DenoKvClient {
  let reads = 0;
  return {
    async get(key, options) {
      assertEquals(options, { consistency: "strong" });
      const entry = await kv.get(key, options);
      if (reads++ === 0) await interfere();
      return entry;
    },
    atomic: () => kv.atomic(),
  };
}

Deno.test("denoKv: a URL names a file or a server", () => {
  const locations = {
    "denokv:data/kv #1.db": resolve("data/kv #1.db"),
    "denokv:./4512": resolve("4512"),
    "denokv:2027/kv.db": resolve("2027/kv.db"),
    "DenoKV:///data/kv.db": resolve("/data/kv.db"),
    [`denokv:${pathToFileURL("/data/a b.db")}`]: resolve("/data/a b.db"),
    "denokv:HTTPS://kv.example/databases/1/connect": "https://kv.example/databases/1/connect",
    "denokv:http://[::1]:4512": "http://[::1]:4512/",
  };
  for (const [url, location] of Object.entries(locations)) assertEquals(storeUrlIn(url, "").database, location);
});

Deno.test("denoKv: a bad argument is refused, and not quoted", () => {
  const refusals: [unknown, string][] = [
    [undefined, "DENO_KV_URL not set"],
    ["", "DENO_KV_URL not set"],
    [":memory:", "its own leader"],
    ["denokv:", "its own leader"],
    ["file::memory:", "must look like"],
    ["denokv://kv.example/hunter2", "must look like"],
    ["10.0.0.5:4512", "http:// or https://"],
    ["[::1]:4512", "http:// or https://"],
    ["kv_1:4512", "http:// or https://"],
    ["denokv:4512", "http:// or https://"],
    ["~/kv.db", "home directory"],
    ["file:///a%2Fb", "malformed"],
    ["postgres://app:hunter2@db/app", "must look like"],
    ["https://app:hunter2@kv.example", "DENO_KV_ACCESS_TOKEN"],
    ["https://kv.example?token=hunter2", "DENO_KV_ACCESS_TOKEN"],
    ["https://kv.example:hunter2", "malformed"],
    [Promise.resolve(), "await it first"],
    [null, "an open Deno.Kv"],
  ];
  for (const [given, reason] of refusals) {
    const { message } = assertThrows(() => denoKv(given as string), TypeError, reason);
    assert(!message.includes("hunter2"), message);
  }
});

Deno.test("denoKv: a swap compares the text, whatever has happened since its read", async () => {
  using kv = await Deno.openKv(":memory:");
  const swapBeside = async (...texts: string[]): Promise<boolean> => {
    await kv.set(KEY, bytes("A"));
    const client = interrupted(kv, async () => {
      for (const text of texts) await kv.set(KEY, bytes(text));
    });
    return await denoKv(client, PLAIN).swap("billing", "A", "C", NEVER);
  };
  assertEquals([await swapBeside("B"), (await kv.get(KEY)).value], [false, bytes("B")]);
  assertEquals([await swapBeside("B", "A"), (await kv.get(KEY)).value], [true, bytes("C")]);
});

Deno.test("denoKv: a swap that is aborted during its read writes nothing", async () => {
  using kv = await Deno.openKv(":memory:");
  const stop = new AbortController();
  const witness = denoKv(interrupted(kv, () => Promise.resolve(stop.abort())), PLAIN);
  await assertRejects(() => witness.swap("billing", undefined, "A", stop.signal));
  await sleep(20);
  assertEquals((await kv.get(KEY)).versionstamp, null);
});

Deno.test("denoKv: another value is left as it is, and keys and texts are exact", async () => {
  using kv = await Deno.openKv(":memory:");
  const witness = denoKv(kv, PLAIN);
  for (const value of [null, undefined, "A", { a: 1 }, new Uint8Array([0xff])]) {
    await kv.set(KEY, value);
    await assertRejects(() => witness.read("billing", NEVER), TypeError, "holds something else");
    await assertRejects(() => witness.swap("billing", undefined, "B", NEVER), TypeError, "holds something else");
    assertEquals((await kv.get(KEY)).value, value);
  }
  const keys = ["a", "A", "a ", "a\0", "\u00e9", "e\u0301", "\ufffd", "k".repeat(2000)];
  for (const key of keys) assert(await witness.swap(key, undefined, `\ufeff${key}`, NEVER));
  for (const key of keys) assertEquals(await witness.read(key, NEVER), `\ufeff${key}`);
  await assertRejects(() => witness.read("\ud800", NEVER), TypeError, "lone surrogates");
  await assertRejects(() => witness.swap("b", undefined, "\ud800", NEVER), TypeError, "lone surrogates");
  await assertRejects(() => witness.read("k".repeat(2001), NEVER), RangeError, "at most 2000 bytes");
});

Deno.test("denoKv: a file on a network file system gets a warning", async () => {
  assertMatch(await fileRisk("/missing/kv", () => Promise.resolve(0x6969)) ?? "", /network file system/u);
  assertEquals(await fileRisk("/missing/kv", () => Promise.resolve(0xef53)), undefined);
});

Deno.test("denoKv: a path that looks like a host gets a warning", async () => {
  const driver = { openKv: () => Deno.openKv(":memory:") };
  const hosts = ["kv.internal", "kv", "denokv:10.0.0.5", "kv.example/databases/1/connect", "localhost/kv"];
  for (const path of [...hosts, "./kv.internal", "/kv.internal", "kv.sqlite3", "app.v2.db", "data/kv", ".kv"]) {
    const witness = denoKv(path, { ...PLAIN, driver });
    using member = await join(witness);
    await witness.read("billing", NEVER);
    assertEquals(member.warnings.some((text) => text.includes("looks like a host")), hosts.includes(path), path);
  }
});

Deno.test("denoKv: a swap stores its text only in place of the expected one", async () => {
  using kv = await Deno.openKv(":memory:");
  const link = await linkOf({ open: () => entryLink(() => kv) });
  await assertSwapsExactly(link);
  await assertOneWinner([link, link, link]);
});

Deno.test("denoKv: a failed call is an error, and only a locked file is tried again", async () => {
  using kv = await Deno.openKv(":memory:");
  const failingOnce = (method, message) => {
    const errors = [new Error(message)];
    const client = { get: (...values) => kv.get(...values), atomic: () => kv.atomic() };
    const failing = (...values) => {
      if (errors.length > 0) throw errors.pop();
      return kv[method](...values);
    };
    return entryLink(() => ({ ...client, [method]: failing }));
  };
  await assertRejects(() => failingOnce("get", "away").read("k", NEVER), Error, "away");
  await assertRejects(() => failingOnce("atomic", "away").swap("k", undefined, "A", NEVER), Error, "away");
  assertEquals(await failingOnce("atomic", "database is locked").swap("k", undefined, "A", NEVER), true);
  assertEquals(await failingOnce("get", "database is locked").read("k", NEVER), "A");
});

Deno.test("denoKv: a commit that took long enough to be resent, and finds its own text, is no mismatch", async () => {
  using kv = await Deno.openKv(":memory:");
  let now = 0;
  using _clock = { [Symbol.dispose]: () => delete performance.now };
  performance.now = () => now;
  const atomic = () => {
    const operation = kv.atomic();
    const commit = operation.commit.bind(operation);
    return Object.assign(operation, { commit: () => commit().then(() => (now += 1000, commit())) });
  };
  const link = entryLink(() => ({ get: (...values) => kv.get(...values), atomic }));
  await assertRejects(() => link.swap("k", undefined, "A", NEVER), Error, "may have written it");
});
