import { assert, assertEquals, assertThrows } from "@std/assert";
import { mysql } from "../../src/witness/mysql.ts";
import { mysqlTls, mysqlUrlIn } from "../../src/witness/mysql/url.ts";
import { callbacks } from "./mysql_clients.ts";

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
