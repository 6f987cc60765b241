import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { mysql } from "../../src/witness/mysql.ts";
import { mysqlTls, mysqlUrlIn } from "../../src/witness/mysql/url.ts";
import { LockedError } from "../../src/witness/connection/link.ts";
import { callbacks } from "./mysql_clients.ts";
import { assertOneWinner, assertSwapsExactly, failure } from "./stand_ins/links.ts";
import { MysqlServer } from "./stand_ins/mysql.ts";

const ADDRESS = "mysql://app:hunter2@127.0.0.1/app";

Deno.test("mysql: bad arguments are refused without the password", () => {
  const urls = {
    "": "is a variable such as DATABASE_URL not set",
    "postgres://app:hunter2@127.0.0.1/app": "begins with mysql:// or mariadb://",
    "mysql://app:hunter2@127.0.0.1,127.0.0.2/app": "one host",
    [`${ADDRESS}?useSSL=true`]: "a parameter other than",
    [`${ADDRESS}?ssl-mode=hunter2`]: "its ssl-mode is not",
    [`${ADDRESS}?ssl={hunter2`]: "its ssl is not",
    [`${ADDRESS}?ssl=Amazon%20RDS&ssl-mode=VERIFY_IDENTITY`]: "neither check the host",
    [`${ADDRESS}?ssl=Amazon%20RDS&ssl-ca=own.crt`]: "nor use a file",
  };
  for (const [url, message] of Object.entries(urls)) {
    assert(!assertThrows(() => mysql(url), TypeError, message).message.includes("hunter2"));
  }
  for (const client of [null, {}, Promise.resolve(), callbacks.createPoolCluster()]) {
    assertThrows(() => mysql(client as never), TypeError, "a pool or connection");
  }
  assertThrows(() => mysql(callbacks.createPool({ stream: {} })), TypeError, '"stream" must be a function');
  assertThrows(() => mysql(ADDRESS, { driver: { createPool() {} } }), TypeError, "mysql2");
  assertThrows(() => mysql(ADDRESS, { table: "t".repeat(65) }), RangeError, '"table"');
});

Deno.test("mysql: each way to ask for TLS keeps its checks", () => {
  const host = { rejectUnauthorized: true, verifyIdentity: true };
  const options = {
    "charset=utf8mb4": undefined,
    "ssl-mode=DISABLED": undefined,
    "ssl-mode=REQUIRED": { rejectUnauthorized: false },
    "ssl-mode=VERIFY_CA": { rejectUnauthorized: true },
    "ssl-mode=VERIFY_IDENTITY": host,
    "sslaccept=strict": host,
    "sslaccept=accept_invalid_certs": { rejectUnauthorized: false },
    "ssl=true": host,
    "ssl=false&sslaccept=strict": host,
    'ssl={"rejectUnauthorized":true}': { rejectUnauthorized: true },
    "ssl=Amazon%20RDS": "Amazon RDS",
  };
  for (const [query, ssl] of Object.entries(options)) {
    assertEquals(mysqlTls(mysqlUrlIn(`${ADDRESS}?${query}`, "URL")), ssl, query);
  }
});

const isWrite = (sql) => /^(?:INSERT|UPDATE)/u.test(sql);

Deno.test("mysql: a swap stores its text only in place of the expected one", async () => {
  using server = new MysqlServer();
  await assertSwapsExactly(await server.connect());
  await assertOneWinner([await server.connect(), await server.connect(), await server.connect()]);
});

Deno.test("mysql: a server that has become read-only gives no answer and takes no write", async () => {
  for (const readOnly of [{ read_only: "1" }, { read_only: "ON" }, { innodb_read_only: 1 }]) {
    using server = new MysqlServer();
    const link = await server.connect();
    await link.swap("k", undefined, "old");
    Object.assign(server.variables, readOnly);
    for (const key of ["k", "missing"]) {
      await assertRejects(() => link.read(key), Error, "read-only");
      for (const expected of [undefined, "old", "other", "new"]) {
        await assertRejects(() => link.swap(key, expected, "new"), Error, "read-only");
      }
    }
    Object.assign(server.variables, { read_only: "OFF", innodb_read_only: 0 });
    assertEquals([await link.read("k"), await link.read("missing")], ["old", undefined]);
  }
});

Deno.test("mysql: a node of Galera or Group Replication catches up before it reads", async () => {
  for (const cluster of [{ wsrep_on: "ON" }, { group_replication_group_name: "group" }]) {
    using server = new MysqlServer();
    Object.assign(server.variables, cluster);
    await (await server.connect()).swap("k", undefined, "text");
    assertEquals(await (await server.connect()).read("k"), "text");
  }
});

Deno.test("mysql: a write is repeated only after an error that proves that it had no effect", async () => {
  using server = new MysqlServer();
  const link = await server.connect();
  const swapAfter = (error) => {
    const errors = [error];
    server.before = (sql) => isWrite(sql) && errors.length > 0 && Promise.reject(errors.pop());
    return link.swap(crypto.randomUUID(), undefined, "text");
  };
  assertEquals(await swapAfter(failure({ errno: 1213 })), true);
  assertEquals(await swapAfter(failure({ errno: 1180 }, "Got error 149 during COMMIT")), true);
  await assertRejects(() => swapAfter(failure({ errno: 1180 }, "Got error 1 during COMMIT")), Error, "COMMIT");
  await assertRejects(() => swapAfter(failure({ errno: 2013 })), Error, "planted");
  await assertRejects(() => swapAfter(failure({ errno: 1205 })), LockedError);
});

Deno.test("mysql: a read that fails is no missing record, and endless conflicts are no mismatch", async () => {
  using server = new MysqlServer();
  const link = await server.connect();
  for (const errno of [1146, 1213, 2013]) {
    server.before = (sql) => sql.startsWith("SELECT") && Promise.reject(failure({ errno }));
    await assertRejects(() => link.read("k"), Error, "planted");
  }
  server.before = (sql) => isWrite(sql) && Promise.reject(failure({ errno: 1213 }));
  await assertRejects(() => link.swap("k", undefined, "text"), Error, "no effect");
});

Deno.test("mysql: a table that could confuse or lose records is refused", async () => {
  for (const [right, wrong] of [["varbinary", "varchar"], ["blob", "text"], ["PRIMARY ", ""], ["InnoDB", "MyISAM"]]) {
    using server = new MysqlServer();
    server.definition = server.definition.replace(right, wrong);
    await assertRejects(async () => (await server.connect()).read("k"), Error, "cannot keep records exactly");
  }
});

Deno.test("mysql: settings that can lose a write get a warning, and a log of statements is refused", async () => {
  using server = new MysqlServer();
  const warnedOf = async (variables) => {
    Object.assign(server.variables, variables);
    return (await server.connect()).events.map((text) => /innodb_flush|sync_binlog/u.exec(text)[0]);
  };
  assertEquals(await warnedOf({ sync_binlog: "0" }), []);
  assertEquals(await warnedOf({ log_bin: "ON" }), ["sync_binlog"]);
  assertEquals(await warnedOf({ sync_binlog: "1", innodb_flush_log_at_trx_commit: "2" }), ["innodb_flush"]);
  await assertRejects(() => warnedOf({ binlog_format: "STATEMENT" }), Error, "binlog_format");
});
