import { assertEquals } from "@std/assert";
import { createWire, type Secrets, type Wire } from "../../src/wire/wire.ts";

function pair(secrets: Secrets): [Wire, Wire] {
  const wire = (boot: string): Wire => createWire({ cluster: "rotation", boot, secrets });
  return [wire("00000000000000a1"), wire("00000000000000b2")];
}

const datagram = (from: Wire): Uint8Array => from.seal("", { kind: "metadata-query" }).slice();

function outcome(to: Wire, bytes: Uint8Array, mayDerive = true): string {
  const opened = to.open(bytes, () => mayDerive);
  return opened.ok ? "ok" : opened.reason;
}

for (const [old, refusal] of [["old", "bad-seal"], [null, "unsealed"]] as const) {
  Deno.test(`rotation from ${old}: install, use and remove lose no datagram, and then lock out senders with the old setting`, () => {
    const [alice, bob] = pair(old === null ? [] : [old]);
    for (const secrets of [[old, "new"], ["new", old], ["new"]]) {
      for (const wire of [alice, bob]) {
        wire.rekey(secrets);
        assertEquals([outcome(bob, datagram(alice)), outcome(alice, datagram(bob))], ["ok", "ok"], `at ${secrets}`);
      }
    }
    alice.rekey([old, "new"]);
    assertEquals(outcome(bob, datagram(alice)), refusal);
  });
}

Deno.test("rotation: removing a secret locks out a known sender that still uses it", () => {
  const [alice, bob] = pair(["old"]);
  assertEquals(outcome(bob, datagram(alice)), "ok");
  bob.rekey(["new"]);
  assertEquals(outcome(bob, datagram(alice)), "bad-seal");
});

Deno.test("rotation: replays stay refused, and a flood does not hold it up", () => {
  const [alice, bob] = pair(["old"]);
  const first = datagram(alice);
  assertEquals(outcome(bob, first), "ok");
  for (const wire of [alice, bob]) wire.rekey(["new", "old"]);
  assertEquals(outcome(bob, first), "replayed");
  assertEquals(outcome(bob, datagram(alice), false), "ok");
});
