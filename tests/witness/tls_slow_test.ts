/** Servers that demand TLS, and have a certificate for 127.0.0.1 that no public authority has signed. */

import { assertEquals } from "@std/assert";
import { freePort } from "../../support/harness/servers.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { serverTest } from "./support.ts";
import { startTlsPostgres, startTlsRedis } from "../../support/harness/tls_servers.ts";
import { outcomeOf, POSTGRES_DRIVERS, REDIS_DRIVERS } from "./url_support.ts";

const WORKS = /^works$/u;
const UNTRUSTED = /sslrootcert=FILE in the URL; sslmode=no-verify/u;
const OTHER_HOST = /use a host that the certificate names/u;
const DEMANDED = /demands TLS/u;

/** Reports all cases that differ. */
async function assertOutcomes(cases: readonly (readonly [string, string, RegExp])[]): Promise<void> {
  const wrong: string[] = [];
  for (const [driver, url, expected] of cases) {
    const outcome = await outcomeOf(driver, url);
    if (!expected.test(outcome)) wrong.push(`${driver} ${url}: ${outcome}`);
  }
  assertEquals(wrong, []);
}

await serverTest(["postgres"], "postgres(url): each sslmode connects or names the remedy", async () => {
  await using server = await startTlsPostgres();
  const { folder, url } = server;
  const [right, wrong] = ["server", "other"].map((name) => `sslrootcert=${folder}/${name}.crt`);
  const named = url.replace("127.0.0.1", "localhost");
  const guarded = `${url}?dbname=template1&sslmode=verify-full&${right}`;
  // The outcomes with `pg`, and with `postgres` where they differ.
  const table: [string, RegExp, RegExp?][] = [
    [url, DEMANDED],
    [`${url}?sslmode=disable`, DEMANDED],
    [`${url}?sslmode=allow`, UNTRUSTED, WORKS],
    [`${url}?sslmode=prefer`, UNTRUSTED, WORKS],
    [`${url}?sslmode=require`, UNTRUSTED, WORKS],
    [`${url}?sslmode=verify-ca`, UNTRUSTED],
    [`${url}?sslmode=verify-full`, UNTRUSTED],
    [`${url}?sslmode=misspelt`, UNTRUSTED],
    [`${url}?ssl=true`, UNTRUSTED],
    [`${url}?sslmode=no-verify`, WORKS],
    [`${url}?sslmode=require&uselibpqcompat=true`, WORKS],
    [`${url}?sslmode=allow&uselibpqcompat=true`, UNTRUSTED, WORKS],
    [`${named}?uselibpqcompat=true&${right}`, OTHER_HOST, WORKS],
    [`${url}?sslmode=no-verify&target_session_attrs=prefer-standby&client_encoding=auto`, WORKS],
    [`${url}?sslrootcert=system`, UNTRUSTED],
    [`${url}?sslmode=require&sslrootcert=system`, UNTRUSTED],
    [`${url}?${right}`, WORKS],
    [`${url}?${wrong}`, UNTRUSTED],
    [`${url}?sslmode=require&${wrong}`, UNTRUSTED],
    [`${url}?sslmode=verify-full&${right}`, WORKS],
    [`${url}?sslrootcert=${folder}/missing.crt`, /missing\.crt/u],
    [`${named}?sslmode=verify-full&${right}`, OTHER_HOST],
    [`${named}?sslmode=verify-ca&${right}`, OTHER_HOST, WORKS],
    [`${named}?sslmode=verify-ca&uselibpqcompat=true&${right}`, WORKS],
    [`${url}?sslmode=require&sslaccept=strict`, UNTRUSTED],
    [`${url}?sslmode=require&sslaccept=strict&sslcert=${folder}/server.crt`, WORKS],
    [guarded, /client certificate/u],
    [`${guarded}&sslcert=${folder}/other.crt&sslkey=${folder}/other.key`, WORKS],
  ];
  await assertOutcomes(
    table.flatMap(([each, strict, lenient = strict]) =>
      POSTGRES_DRIVERS.map((driver) => [driver, each, driver.startsWith("pg") ? strict : lenient] as const)
    ),
  );
});

await serverTest(["redis"], "redis(url): rediss:// checks the certificate, or names the remedy", async () => {
  using folder = temporaryFolder();
  const [certificate, port] = [`${folder.cwd}/server.crt`, await freePort()];
  await using _server = await startTlsRedis(folder.cwd, port);
  const table: [string, RegExp][] = [
    [`redis://127.0.0.1:${port}`, DEMANDED],
    [`rediss://127.0.0.1:${port}`, UNTRUSTED],
    [`rediss://127.0.0.1:${port}?sslmode=require`, UNTRUSTED],
    [`rediss://127.0.0.1:${port}?sslmode=no-verify`, WORKS],
    [`rediss://127.0.0.1:${port}?sslrootcert=${certificate}`, WORKS],
    [`valkey://127.0.0.1:${port}`, DEMANDED],
    [`valkeys://127.0.0.1:${port}`, UNTRUSTED],
    [`valkeys://127.0.0.1:${port}?sslrootcert=${certificate}`, WORKS],
    [`rediss://localhost:${port}?family=4&sslrootcert=${certificate}`, OTHER_HOST],
  ];
  await assertOutcomes(table.flatMap((row) => REDIS_DRIVERS.map((driver) => [driver, ...row] as const)));
});
