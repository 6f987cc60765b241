import { assertEquals, assertRejects } from "@std/assert";
import { createHash } from "node:crypto";
import { findNonce, storeNonce } from "../../src/relay/admission_nonces.ts";
import { mapStore } from "../../support/harness/map_store.ts";

const storeWith = (texts = {}) => mapStore({ billing: "the record", ...texts });
const drawn = (count) => createHash("sha256").update(String(count)).digest("hex").slice(0, 16);

Deno.test("newcomers that come one by one use eight keys, which keep the latest nonces", async () => {
  const [store, nonces] = [storeWith(), []];
  for (let count = 1; count <= 1000; count++) nonces.push(await storeNonce(store, "billing", drawn(count)));
  assertEquals(store.texts.size, 1 + 8);
  const outcomes = await Promise.all([0, 900, 999].map((index) => findNonce(store, "billing", nonces[index])));
  assertEquals(outcomes, ["missing", "present", "present"]);
});

Deno.test("a thousand newcomers at once are all found, under a bounded number of keys", async () => {
  const store = storeWith();
  const nonces = await Promise.all(
    Array.from({ length: 1000 }, (_, count) => storeNonce(store, "billing", drawn(count + 1))),
  );
  assertEquals(store.texts.size, 1 + 64);
  for (const nonce of nonces) assertEquals(await findNonce(store, "billing", nonce), "present");
});

Deno.test("a text of another format is left alone", async () => {
  for (const text of ["notes", '{"democracy-admission":2,"nonces":[]}']) {
    const entries = Array.from({ length: 8 }, (_, number) => [`billing-admission-${number}`, text]);
    const store = storeWith(Object.fromEntries(entries));
    const before = [...store.texts];
    await assertRejects(() => storeNonce(store, "billing", drawn(1)), Error, "holds something else");
    assertEquals([...store.texts], before);
  }
});

Deno.test("no nonce is written while the record is missing, because a witness may ignore the key", async () => {
  const store = storeWith();
  store.texts.clear();
  await assertRejects(() => storeNonce(store, "billing", drawn(1)), Error, "no record");
  assertEquals(store.texts.size, 0);
});

Deno.test("only an explicit denial of that key excuses a store", async () => {
  const failing = (message, spared) => ({
    read: (key) => key === spared ? Promise.resolve("the record") : Promise.reject(new Error(message)),
  });
  assertEquals(await findNonce(failing("NOPERM no access to a key", "billing"), "billing", drawn(1)), "unsupported");
  await assertRejects(() => findNonce(failing("CLUSTERDOWN", "billing"), "billing", drawn(1)));
  await assertRejects(() => findNonce(failing("NOPERM no access to EVAL"), "billing", drawn(1)));
});
