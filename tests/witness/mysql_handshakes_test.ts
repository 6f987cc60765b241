/** The pause after a broken handshake. `mysql_handshakes_slow_test.ts` shows which errors the real servers count. */

import { assert, assertEquals, assertRejects, assertStrictEquals } from "@std/assert";
import { pausingAfterBrokenHandshakes } from "../../src/witness/mysql/handshakes.ts";
import { mysqlConnector } from "../../src/witness/mysql/table.ts";
import { failure, linkOf } from "./stand_ins/links.ts";

const WRONG_AUTHORITY = failure({ code: "HANDSHAKE_SSL_ERROR" }, "self-signed certificate");

/** Logs in once in each virtual second. */
class Logins {
  warnings = new Set();
  #second = 0;
  #error;
  #reached = [];
  #open = pausingAfterBrokenHandshakes(() => {
    this.#reached.push(this.#second);
    return this.#error ? Promise.reject(this.#error) : Promise.resolve();
  }, { now: () => this.#second * 1000 });

  /** Returns the seconds, from now, in which a login has reached a server that answers with `error`. */
  async during(seconds, error?) {
    const start = this.#second;
    [this.#error, this.#reached] = [error, []];
    for (; this.#second < start + seconds; this.#second++) {
      const thrown = await this.#open({ warn: (text) => this.warnings.add(text) }).catch((cause) => cause);
      if (this.#reached[0] === start) assertStrictEquals(thrown, error);
    }
    return this.#reached.map((second) => second - start);
  }
}

Deno.test("mysql: each kind of broken handshake is repeated 27 times in an hour, with one warning", async () => {
  const codes = [
    "HANDSHAKE_SSL_ERROR",
    "HANDSHAKE_NO_SSL_SUPPORT",
    "ERR_SSL_TLSV1_ALERT_UNKNOWN_CA",
    "ERR_OSSL_X509_KEY_VALUES_MISMATCH",
    "PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED",
    "AUTH_SWITCH_PLUGIN_ERROR",
    "MYSQL_CLEAR_PASSWORD_NOT_ENABLED",
  ];
  for (const fields of [...codes.map((code) => ({ code })), { errno: 4150 }]) {
    const logins = new Logins();
    const { length } = await logins.during(3600, failure(fields));
    assertEquals([length, logins.warnings.size], [27, 1], JSON.stringify(fields));
  }
});

Deno.test("mysql: a cut connection and a refused login cause no pause", async () => {
  const errors = [
    ["HANDSHAKE_SSL_ERROR", "Client network socket disconnected before secure TLS connection was established"],
    ["HANDSHAKE_SSL_ERROR", "read ECONNRESET"],
    ["PROTOCOL_CONNECTION_LOST", "Connection lost: The server closed the connection."],
    ["ECONNREFUSED", "connect ECONNREFUSED"],
    ["ER_ACCESS_DENIED_ERROR", "Access denied"],
    ["ER_HOST_IS_BLOCKED", "Host is blocked"],
    [undefined, "no answer within 5000 ms"],
  ];
  for (const [code, message] of errors) {
    assertEquals((await new Logins().during(60, failure({ code }, message))).length, 60, message);
  }
});

Deno.test("mysql: the pause prolongs a fault by less than half, and by five minutes at most", async () => {
  for (const seconds of [5, 12, 18, 60, 200, 900, 86_400]) {
    const logins = new Logins();
    await logins.during(seconds, WRONG_AUTHORITY);
    assertEquals(logins.warnings.size, seconds < 60 ? 0 : 1);
    const [back] = await logins.during(400);
    assert(back <= Math.min(seconds / 2, 300), `back ${back} s after a fault of ${seconds} s`);
  }
});

Deno.test("mysql: only a successful login resets the pause, as it resets the server's count", async () => {
  const logins = new Logins();
  const fresh = await logins.during(3600, WRONG_AUTHORITY);
  await logins.during(400, failure({ code: "ECONNREFUSED" }));
  assertEquals(await logins.during(400, WRONG_AUTHORITY), [0, 300]);
  await logins.during(400);
  assertEquals(await logins.during(3600, WRONG_AUTHORITY), fresh);
});

Deno.test("mysql: the connections of one witness share the pause", async () => {
  let logins = 0;
  const connector = mysqlConnector(() => (logins++, Promise.reject(WRONG_AUTHORITY)), "app", {});
  for (let count = 0; count < 100; count++) await assertRejects(() => linkOf(connector), Error, "self-signed");
  assert(logins < 20, `${logins} logins`);
});
