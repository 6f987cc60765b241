/** Stand-ins for the clients of `pg.native`. The nightly test of this name has the real ones. */

import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { EventEmitter } from "node:events";
import { WitnessError } from "../../src/base/errors.ts";
import { transactionOf } from "../../src/fence/adapters.ts";
import { loadDriver } from "../../src/witness/connection/drivers.ts";
import { postgres } from "../../src/witness/postgres.ts";

class NativeClient extends EventEmitter {
  connect() {}
  query() {}
  unref() {}
  _hasActiveQuery() {}
}

class Pool {
  totalCount = 0;
  Client = NativeClient;
  connect() {}
  query() {}
}

const NATIVE = { Pool, Client: NativeClient };

Deno.test("the witness refuses a pool or a client of pg.native, and says to pass the URL", () => {
  for (const client of [new Pool(), new NativeClient()]) {
    assertMatch(assertThrows(() => postgres(client), TypeError).message, /pg\.native.*Pass the database's URL/u);
  }
});

Deno.test("the witness refuses pg.native as the driver of a URL, whether it is given or loaded", async () => {
  assertThrows(() => postgres("postgres://127.0.0.1/shop", { driver: NATIVE }), TypeError, "cannot use pg.native");
  await assertRejects(() => loadDriver("postgres", () => Promise.resolve(NATIVE)), WitnessError, "FORCE_NATIVE");
});

Deno.test("fence listens to a native client's errors, so that the end of its session is no crash", () => {
  const client = new NativeClient();
  transactionOf(client, undefined);
  transactionOf(client, undefined);
  assertEquals(client.listenerCount("error"), 1);
});
