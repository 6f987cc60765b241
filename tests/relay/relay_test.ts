/** What a relay answers for a store's replies. */

import { assertEquals, assertMatch } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { WitnessRelay } from "../../src/relay/relay.ts";

/** A relay to a store whose every key has the text "old". */
function relayTo(overrides = {}) {
  const texts = new Map();
  const witness = {
    read: (key) => Promise.resolve(texts.get(key) ?? "old"),
    swap: (key, expected, next) => Promise.resolve((texts.get(key) ?? "old") === expected && !!texts.set(key, next)),
    ...overrides,
  };
  const relay = new WitnessRelay(witness, { cluster: "shop", timeout: 60_000 }, SYSTEM_CLOCK);
  return {
    call: (swap?) => new Promise((resolve) => relay.serve({ type: "witness", id: 1, ticket: "ticket", swap }, resolve)),
    finish: (...writes) => new Promise((resolve) => relay.finish(writes, resolve)),
  };
}

Deno.test("a swap is answered with its own ticket, and with the text that is stored afterwards", async () => {
  const { call } = relayTo();
  const answer = (text) => ({ type: "witness", id: 1, ticket: "ticket", text });
  assertEquals(await call({ expected: "other", next: "new" }), answer("old"));
  assertEquals(await call({ expected: "old", next: "new" }), answer("new"));
  assertEquals(await call(), answer("new"));
});

Deno.test("a call that fails is not answered like a missing record", async () => {
  const fail = () => Promise.reject(new Error("refused"));
  const { call } = relayTo({ read: fail, swap: fail });
  for (const swap of [undefined, { expected: "old", next: "new" }]) assertMatch((await call(swap)).error, /refused/u);
});

Deno.test("an exit's writes are done only if one swap of each is stored", async () => {
  const write = (key, ...expected) => ({ key, swaps: expected.map((expected) => ({ expected, next: "new" })) });
  assertEquals(await relayTo().finish(write("a", "other", "old"), write("b", "old")), "old");
  assertEquals(await relayTo().finish(write("a", "other"), write("b", "old")), undefined);
});
