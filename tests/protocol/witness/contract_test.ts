import { assertEquals, assertRejects } from "@std/assert";
import type { Witness } from "../../../mod.ts";
import { checkWitness, memoryNetwork } from "../../../src/testing/mod.ts";
import { mapStore } from "../../../support/harness/map_store.ts";

const sound = (): Witness => memoryNetwork().witness();

/** Replaces methods of a sound witness. */
function broken(change: (inner: Witness) => Partial<Witness>): Witness {
  const inner = sound();
  return { read: inner.read.bind(inner), swap: inner.swap.bind(inner), ...change(inner) };
}

const storing = (alter: (text: string) => string) =>
  broken((inner) => ({ swap: (key, expected, next, signal) => inner.swap(key, expected, alter(next), signal) }));

/** Compares by `isSame`, and is atomic. */
function comparing(isSame: (stored: string | undefined, expected: string | undefined, next: string) => boolean) {
  const texts = new Map<string, string>();
  return {
    read: (key) => Promise.resolve(texts.get(key) ?? null),
    swap: (key, expected, next) => Promise.resolve(isSame(texts.get(key), expected, next) && !!texts.set(key, next)),
  };
}

Deno.test("the witness in memory keeps the contract, as does one that ignores its signal and says null", async () => {
  await checkWitness(sound());
  await checkWitness(comparing((stored, expected) => stored === expected));
});

Deno.test("checkWitness names the clause that a broken witness breaks", async () => {
  const [texts, cache] = [new Map(), new Map()];
  const cases: readonly (readonly [string, Witness])[] = [
    ["a missing key", broken((inner) => ({ read: async (key, signal) => await inner.read(key, signal) ?? "" }))],
    ["a missing key", comparing((stored, expected) => stored === undefined || stored === expected)],
    ["a missing key", broken(() => ({ swap: () => Promise.resolve(0) }))],
    ["a text is created once", comparing((stored, expected) => expected === undefined || stored === expected)],
    ["a swap replaces", comparing((stored, expected) => stored === undefined && expected === undefined)],
    ["a stale swap", comparing((stored, expected) => typeof stored === typeof expected)],
    ["a stale swap", comparing((stored, expected, next) => stored === expected || stored === next)],
    [
      "keys are",
      broken((inner) => ({
        read: (_, signal) => inner.read("", signal),
        swap: (_, ...rest) => inner.swap("", ...rest),
      })),
    ],
    ["concurrent swaps", {
      read: (key) => Promise.resolve(texts.get(key)),
      swap: async (key, expected, next) => await texts.get(key) === expected && !!texts.set(key, next),
    }],
    [
      "a swap replaces",
      broken((inner) => ({
        read: async (key, signal) => cache.set(key, cache.get(key) ?? await inner.read(key, signal)).get(key),
      })),
    ],
    [
      "a read sees",
      broken((inner) => ({
        read: async (key, signal) => (await inner.read(key, signal))?.replace("write 3", "write 2"),
      })),
    ],
    ["texts are kept", storing((text) => text.slice(0, 8191))],
    ["texts are kept", storing((text) => text.normalize())],
    ["texts are kept", storing((text) => text.trim())],
    ["texts are kept", comparing((stored, expected) => stored?.toLowerCase() === expected?.toLowerCase())],
    ["an aborted call", broken((inner) => ({ read: (...args) => inner.read(...args).catch(() => undefined) }))],
    ["an aborted call", broken((inner) => ({ swap: (...args) => inner.swap(...args).catch(() => false) }))],
    [
      "an aborted call",
      broken((inner) => ({ read: (...args) => inner.read(...args).catch(() => new Promise(() => {})) })),
    ],
  ];
  for (const [clause, witness] of cases) {
    await assertRejects(() => checkWitness(witness, { timeout: 200 }), Error, `breaks the clause "${clause}`);
  }
});

Deno.test("checkWitness passes on the witness's error, overwrites no text, and refuses bad arguments", async () => {
  const cause = new Error("no route");
  const error = await assertRejects(() => checkWitness(broken(() => ({ read: () => Promise.reject(cause) }))));
  assertEquals([error.cause, error.message.endsWith("no route")], [cause, true]);
  const used = sound();
  await used.swap("billing", undefined, "a record");
  await assertRejects(() => checkWitness(used, { key: "billing" }), Error, "a missing key");
  assertEquals(await used.read("billing"), "a record");
  await assertRejects(() => checkWitness(undefined), TypeError, "read and swap");
  await assertRejects(() => checkWitness(used, { key: "" }), TypeError, '"key"');
  await assertRejects(() => checkWitness(used, { timeout: 0 }), RangeError, '"timeout"');
  await assertRejects(() => checkWitness(used, { keys: "a" }), TypeError, '"keys"; did you mean "key"?');
});

Deno.test("a second client reveals a witness that is atomic only within one client", async () => {
  const store = memoryNetwork().witness();
  await checkWitness(mapStore());
  await checkWitness(store, { second: { read: (key) => store.read(key), swap: (...call) => store.swap(...call) } });
  await assertRejects(() => checkWitness(mapStore(), { second: mapStore() }), Error, "a text is created once");
});
