import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import {
  GALERA_LIBRARY,
  missingGalera,
  startMariadb,
  startMysql,
  startTlsMariadb,
} from "../../support/harness/mysql_servers.ts";
import { capture, NPM_IMPORTS } from "../../support/base/process.ts";
import { freePort, type Server } from "../../support/harness/servers.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { mysql } from "../../src/witness/mysql.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { oldest, tested } from "../../support/base/versions.ts";
import { inFullRun } from "../../support/base/full_run.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { promises } from "./mysql_clients.ts";
import { byUrl, openSql, outcomeAt, runTraps } from "./mysql_traps.ts";
import { eventually, NEVER, serverTest } from "./support.ts";

/** The second node lags behind a large transaction, and must still answer with the latest text. */
async function assertOneStore(first: Server, second: Server): Promise<void> {
  const [one, other] = [byUrl(first.url), byUrl(second.url)];
  assert(await one.swap("lag", undefined, "old", NEVER));
  await eventually(async () => assertEquals(await other.read("lag", NEVER), "old"));
  await using sql = await openSql(first.url);
  const rows = Array.from({ length: 100_000 }, (_, id) => `(${id})`);
  await sql(`CREATE TABLE bulk (id INT PRIMARY KEY); INSERT INTO bulk VALUES ${rows}`);
  assert(await one.swap("lag", "old", "new", NEVER));
  assertEquals(await other.read("lag", NEVER), "new");
  for (let round = 0; round < 5; round++) await checkWitness(one, { second: other });
}

await serverTest(["mysql"], "mysql: the traps of MySQL", async (t) => {
  await using server = await startMysql();
  await runTraps(server, t);
  await using sql = await openSql(server.url);
  await t.step("a binary log of statements is refused", async () => {
    await sql("SET GLOBAL binlog_format = 'STATEMENT'");
    assertMatch(await outcomeAt(server.url), /binlog_format is STATEMENT/u);
  });
});

await serverTest(["mariadb"], "mysql: no write joins a commit that waits for a replica", async () => {
  await using server = await startMariadb({ settings: { "log-bin": "log" } });
  await using sql = await openSql(server.url);
  const witness = byUrl(server.url);
  await witness.read("k", NEVER);
  await sql("SET GLOBAL rpl_semi_sync_master_timeout = 3600000, GLOBAL rpl_semi_sync_master_enabled = 1");
  await assertRejects(() => witness.swap("first", undefined, "v", NEVER), Error, "no answer");
  await assertRejects(() => witness.swap("k", undefined, "v", NEVER), Error, "synchronous standby");
  await sql("SET GLOBAL rpl_semi_sync_master_enabled = 0");
  assert(await eventually(() => witness.swap("k", undefined, "v", NEVER)));
});

await serverTest(["mariadb"], "mysql: drivers, limits and the documentation", async ({ step }) => {
  await using server = await startMariadb({ settings: { "skip-name-resolve": "ON" } });
  await using sql = await openSql(server.url);
  const url = server.url.replace("root@", "shop@");
  await step("the documented statements suffice, and the example leads and ends", async () => {
    await sql(`CREATE USER shop@'%'; ${await docBlock("sql", "CREATE TABLE IF NOT EXISTS app.democracy_witness")}`);
    const program = (await docBlock("js", 'import { mysql } from "@polis/democracy/witness";'))
      .replace('cluster: "billing"', 'source: "127.0.0.1:0", $&')
      .replace("DATABASE_URL", '$&, { proofs: false, driver: await import("npm:mysql2@3") }');
    const options = { env: { DATABASE_URL: url }, timeout: 60_000 };
    const { ok, stdout, stderr } = await capture(Deno.execPath(), ["eval", "--quiet", NPM_IMPORTS, program], options);
    assert(ok, stderr);
    assertMatch(stdout, /Leading under token \d+/u);
  });
  await step("a burst queues, even for one connection", async () => {
    await sql("CREATE USER single WITH MAX_USER_CONNECTIONS 1; GRANT ALL ON app.* TO single");
    for (const login of ["shop", "single"]) {
      const witness = byUrl(server.url.replace("root", login));
      const keys = Array.from({ length: 5000 }, (_, index) => `${login}/jobs/${index}`);
      const outcomes = await Promise.all(keys.map((key) => witness.swap(key, undefined, "ran", NEVER)));
      assert(outcomes.every(Boolean));
    }
  });
  // The oldest version's `mysql2/promise` has the exports of version 2, and is refused as a driver like that one.
  const promised = tested("mysql2").filter((name) => name !== oldest("mysql2")).map((name) => `${name}/promise`);
  for (const name of [...tested("mysql2"), ...promised]) {
    await step(name, async () => {
      const driver = (await import(`npm:${name}`)).default;
      const address = url.replace("mariadb:", "mysql:");
      for (const client of [driver.createPool(address), await driver.createConnection(address)]) {
        await checkWitness(mysql(url, { driver, proofs: false }), { second: mysql(client, { proofs: false }) });
        await client.end();
      }
    });
  }
  await step("a witness outlives a restart", async () => {
    await using other = await startMariadb();
    const pool = promises.createPool(other.url);
    const witnesses = [byUrl(other.url), mysql(pool, { proofs: false })];
    await checkWitness(witnesses[0]!, { second: witnesses[1] });
    await other.stop();
    assertMatch(await outcomeAt(other.url), /ECONNREFUSED/u);
    await other.start();
    for (const witness of witnesses) await eventually(() => witness.read("billing", NEVER));
    await pool.end();
  });
});

await serverTest(["mariadb", "rsync"], "mysql: two nodes of Galera are one store", async () => {
  const start = async (port: number, peer: string): Promise<Server> =>
    await startMariadb({
      settings: {
        "wsrep-on": "ON",
        "wsrep-provider": GALERA_LIBRARY,
        "wsrep-cluster-address": `gcomm://${peer}`,
        "wsrep-node-address": `127.0.0.1:${port}`,
        "wsrep-provider-options": `gmcast.listen_addr=tcp://127.0.0.1:${port};gcache.size=16M;` +
          `ist.recv_addr=127.0.0.1:${await freePort()}`,
        "wsrep-sst-receive-address": `127.0.0.1:${await freePort()}`,
        "binlog-format": "ROW",
      },
    });
  const port = await freePort();
  await using first = await start(port, "");
  await using second = await start(await freePort(), `127.0.0.1:${port}`);
  await assertOneStore(first, second);
}, await missingGalera());

await serverTest(["mysql"], "mysql: two primaries of Group Replication are one store", async () => {
  const ports = [await freePort(), await freePort()];
  const start = (port: number): Promise<Server> =>
    startMysql({
      port,
      settings: {
        "server-id": `${port}`,
        "report-host": "127.0.0.1",
        "gtid-mode": "ON",
        "enforce-gtid-consistency": "ON",
        "performance-schema": "ON",
        "plugin-load-add": "group_replication.so",
        "group-replication-group-name": "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
        "group-replication-start-on-boot": "OFF",
        "group-replication-single-primary-mode": "OFF",
        "group-replication-communication-stack": "MYSQL",
        "group-replication-local-address": `127.0.0.1:${port}`,
        "group-replication-group-seeds": `127.0.0.1:${ports[0]}`,
      },
    });
  await using first = await start(ports[0]!);
  await using second = await start(ports[1]!);
  for (const server of [first, second]) {
    await using sql = await openSql(server.url);
    await sql(`SET GLOBAL group_replication_bootstrap_group = ${server === first}`);
    await sql("CHANGE REPLICATION SOURCE TO SOURCE_USER = 'root' FOR CHANNEL 'group_replication_recovery'");
    await sql("START GROUP_REPLICATION");
    await eventually(async () => assertEquals(await sql("SELECT @@read_only"), [[0]]));
  }
  await assertOneStore(first, second);
});

await serverTest(["mariadb"], "mysql: TLS checks what the URL asks for", async () => {
  const folder = await Deno.makeTempDir();
  await using _folder = { [Symbol.asyncDispose]: () => Deno.remove(folder, { recursive: true }) };
  const authority = `ssl-ca=${folder}/server.crt`;
  for (const name of ["IP:127.0.0.1", "DNS:localhost"]) {
    await using server = await startTlsMariadb(folder, name);
    const outcomes = {
      "": /ssl-mode=VERIFY_IDENTITY|Access denied/u,
      "ssl-mode=REQUIRED": /^works/u,
      "sslaccept=strict": /ssl-ca=FILE/u,
      'ssl={"rejectUnauthorized":true}': /ssl-ca=FILE/u,
      [`ssl-mode=VERIFY_CA&${authority}`]: /^works/u,
      [`ssl-mode=VERIFY_IDENTITY&${authority}`]: name.startsWith("IP") ? /^works/u : /ssl-mode=VERIFY_CA/u,
    };
    for (const [query, outcome] of Object.entries(outcomes)) {
      assertMatch(await outcomeAt(`${server.url}?${query}`), outcome);
    }
  }
});

await serverTest(["mariadb"], "mysql: no version of the driver skips the check of the host", async () => {
  using folder = temporaryFolder();
  await using server = await startTlsMariadb(folder.cwd, "DNS:other.test");
  const url = server.url.replace("127.0.0.1", "localhost");
  // Version 2 is not supported, but must not connect to the wrong host either.
  for (const version of [...tested("mysql2"), ...inFullRun("mysql2@2.3.3")]) {
    const options = { proofs: false, driver: await import(`npm:${version}`) };
    const read = (query) => mysql(`${url}?ssl-ca=${folder.cwd}/server.crt&${query}`, options).read("k", NEVER);
    for (const query of ["ssl-mode=VERIFY_IDENTITY", "ssl=true", 'ssl={"verifyIdentity":true}']) {
      const { message } = await assertRejects(() => read(query), Error, undefined, version);
      assertMatch(message, version.endsWith("2.3.3") ? /install mysql2 3/u : /use a host that the certificate names/u);
    }
  }
});
