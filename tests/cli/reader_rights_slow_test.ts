/** The commands that only read a store advise a login that only reads, and work with it. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { mustRun } from "../../support/base/process.ts";
import { run } from "../../src/cli/program.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { redis } from "../../src/witness/redis.ts";
import { readPages } from "../../support/harness/doc_pages.ts";
import { EAGER, quiet } from "../../support/harness/members.ts";
import { administer as administerMongodb, startMongodb } from "../../support/harness/mongodb_servers.ts";
import { startMariadb, startMysql } from "../../support/harness/mysql_servers.ts";
import { s3Url, startMinio } from "../../support/harness/s3_servers.ts";
import { startPostgres, startRedis } from "../../support/harness/servers.ts";
import { until } from "../../support/harness/waiting.ts";
import { mongoWitness, openMongo } from "../witness/mongodb_support.ts";
import { byUrl, openSql } from "../witness/mysql_traps.ts";
import { administer, asRole, openPool } from "../witness/postgres_clients.ts";
import { allowProxies, startProxy, witnessAt } from "../witness/s3_support.ts";
import { serverTest } from "../witness/support.ts";
import { printedBy } from "./printed.ts";

const READERS = [["members", "--wait", "30s"], ["status"], ["jobs", "list"], ["jobs", "history", "report"]];
const WRITER = ["jobs", "remove", "report"];
const WRITES = /INSERT|UPDATE|CREATE|readWrite|PutObject/u;
const statementsIn = (message) => /administrator: (.*)$/mu.exec(message)[1];

const ask = (url, args) => printedBy(() => run([...args, "--cluster", "shop", "--witness", url], {}));

/** Starts a member, and runs a job. */
async function leaderOn(witness) {
  const options = { ...EAGER, cluster: "shop", source: "127.0.0.1:0", logger: quiet, broadcast: false };
  const member = new Democracy({ ...options, witness, patient: false });
  try {
    await until("it leads", () => member.isLeader());
    await runOnce(member, "report", () => {});
    return member;
  } catch (error) {
    await member.close();
    throw error;
  }
}

async function checkReads(url) {
  for (const args of READERS) {
    const { code, stderr } = await ask(url, args);
    assertEquals([code, stderr], [0, ""], args.join(" "));
  }
}

/** `url` has a login without rights to the records, and `obey` does what a message says. */
async function checkRemedy(witness, url, obey) {
  await using _member = await leaderOn(witness);
  assertMatch((await ask(url, WRITER)).stderr, WRITES);
  let message;
  for (const args of READERS) {
    const { code, stderr } = await ask(url, args);
    assert(code !== 0 && !WRITES.test(stderr), stderr);
    message = stderr;
  }
  await obey(message);
  await checkReads(url);
  assertMatch((await ask(url, WRITER)).stderr, WRITES);
}

await serverTest(["postgres"], "a reader of Postgres needs only SELECT", async () => {
  await using server = await startPostgres();
  await administer(server.url, "CREATE USER monitor");
  await using pool = openPool(server.url);
  const obey = (message) => administer(server.url, statementsIn(message));
  await checkRemedy(postgres(pool, { proofs: false }), asRole(server.url, "monitor"), obey);
});

for (const [kind, start] of [["mysql", startMysql], ["mariadb", startMariadb]]) {
  await serverTest([kind], `a reader of ${kind} needs only SELECT`, async () => {
    await using server = await start();
    await using sql = await openSql(server.url);
    await sql("CREATE USER monitor@'127.0.0.1'; CREATE TABLE orders (id INT PRIMARY KEY)");
    await sql("GRANT SELECT ON app.orders TO monitor@'127.0.0.1'");
    const obey = (message) => sql(statementsIn(message));
    await checkRemedy(byUrl(server.url), server.url.replace("root@", "monitor@"), obey);
  });
}

await serverTest(["redis"], "the documented rights suffice for a reader of Redis", async () => {
  await using server = await startRedis();
  const [, rights] = /`(~democracy:.*?)`/u.exec((await readPages()).get("docs/cli/cli.md"));
  await mustRun("redis-cli", `-p ${server.port} ACL SETUSER monitor on >secret ${rights} +select`.split(" "));
  await using _member = await leaderOn(
    redis(`${server.url}/2`, { proofs: false, driver: await import("npm:ioredis@6") }),
  );
  await checkReads(`${server.url.replace("//", "//monitor:secret@")}/2`);
});

await serverTest(["mongodb"], "a reader of MongoDB needs only the role read", async () => {
  await using server = await startMongodb("--auth");
  const as = (user) => `${server.url.replace("//", `//${user}:secret@`)}?authSource=admin`;
  await administerMongodb(server, { createUser: "root", pwd: "secret", roles: ["root"] });
  await using root = openMongo(as("root"));
  await root.db("admin").command({ createUser: "monitor", pwd: "secret", roles: [] });
  await checkRemedy(mongoWitness(as("root")), as("monitor"), (message) => {
    const [, role, db] = /role: "(\w+)", db: "(\w+)"/u.exec(message);
    return root.db("admin").command({ grantRolesToUser: "monitor", roles: [{ role, db }] });
  });
});

await serverTest(["minio"], "a reader of S3 needs no s3:PutObject", async () => {
  await using server = await startMinio();
  // The proxy's requests are anonymous, so the bucket's policy decides.
  using proxy = await startProxy(server, ({ forward }) => forward());
  const obey = (message) => allowProxies(server, ...message.match(/s3:[A-Z]\w+/gu));
  await checkRemedy(witnessAt(server), s3Url(`http://127.0.0.1:${proxy.port}`), obey);
});
