/// <reference lib="deno.unstable" />
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { DatabaseSync } from "node:sqlite";
import { KV_TOKEN, startKvConnect } from "../../support/harness/deno_kv_servers.ts";
import { sleep } from "../../support/harness/waiting.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { denoKv } from "../../src/witness/deno_kv.ts";
import type { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { DENO_KV_FILE } from "./subjects/deno_kv.ts";
import { NEVER, serverTest } from "./support.ts";

const PLAIN = { proofs: false };

await serverTest([], "denoKv: a file is created by no peek, keeps the contract, and is waited for", async () => {
  await using store = await DENO_KV_FILE.start();
  const path = store.url.slice("denokv:".length);
  const witness = denoKv(path, PLAIN) as StoreConnection;
  assertEquals(await witness.peek("billing", NEVER), undefined);
  await assertRejects(() => Deno.stat(path), Deno.errors.NotFound);
  await using own = await store.byClient();
  await checkWitness(witness, { second: own.witness });
  using other = new DatabaseSync(path);
  other.exec("PRAGMA busy_timeout = 5000; BEGIN IMMEDIATE");
  const [isStored] = await Promise.all([
    witness.swap("billing", undefined, "A", NEVER),
    sleep(200).then(() => other.exec("ROLLBACK")),
  ]);
  assert(isStored);
  await witness.close();
  await assertRejects(() => denoKv(`${path}.d/kv`, PLAIN).read("billing", NEVER), Error, "its directory must exist");
});

await serverTest([], "denoKv: a server's refusal, absence and lost reply are errors", async () => {
  await using server = await startKvConnect();
  const witness = denoKv(server.url, PLAIN) as StoreConnection;
  const read = (): Promise<unknown> => witness.read("billing", AbortSignal.timeout(10_000));
  for (const [token, reason] of [["", "must hold"], ["hunter2\nx", "must hold"], ["hunter2", "refuses the token"]]) {
    Deno.env.set("DENO_KV_ACCESS_TOKEN", token!);
    const error = await assertRejects(read, Error, reason);
    assert(!Deno.inspect(error).includes("hunter2"));
  }
  Deno.env.set("DENO_KV_ACCESS_TOKEN", KV_TOKEN);
  await (await fetch(`${server.url}lose-reply`)).text();
  await assertRejects(() => witness.swap("billing", undefined, "A", NEVER), Error, "may have written it");
  assertEquals(await read(), "A");
  await witness.close();
  await server.stop();
  assertMatch((await assertRejects(read, Error)).message, /^Deno KV at 127.0.0.1:\d+: .*refused/u);
});
