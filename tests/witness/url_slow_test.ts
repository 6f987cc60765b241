import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connect, createServer } from "node:net";
import { inspect } from "node:util";
import { capture } from "../../support/base/process.ts";
import { freePort, startPostgres, startRedis } from "../../support/harness/servers.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { postgres, redis } from "../../src/witness/mod.ts";
import { latest } from "../../support/base/versions.ts";
import { openClient, pg } from "./postgres_clients.ts";
import { io, ioredis } from "./redis_clients.ts";
import { eventually, NEVER, serverTest } from "./support.ts";
import { join, outcomeOf, POSTGRES_DRIVERS, REDIS_DRIVERS, witnessOf } from "./url_support.ts";

/** `connections` lists the server's identifiers of the witness's connections. */
async function assertShared(driver: string, url: string, connections: () => Promise<unknown[]>): Promise<void> {
  const witness = await witnessOf(driver, url);
  const [one, other] = [await join(witness, "one"), await join(witness, "other")];
  await witness.read("one", NEVER);
  assert((await connections()).length > 0, driver);
  one[Symbol.dispose]();
  await checkWitness(witness);
  other[Symbol.dispose]();
  await eventually(async () => assertEquals(await connections(), [], driver));
}

/** A program that has only called, as a job's store does, must get its answers and then end. */
async function assertEnds(drivers: readonly string[], url: string): Promise<void> {
  const program = `import { witnessOf } from "${import.meta.resolve("./url_support.ts")}";
    for (const driver of ${JSON.stringify(drivers)}) {
      await (await witnessOf(driver, "${url}")).read("k", new AbortController().signal);
    }
    console.log("done");`;
  const { ok, stdout, stderr } = await capture(Deno.execPath(), ["eval", "--quiet", program], { timeout: 40_000 });
  assertEquals([ok, stdout], [true, "done\n"], stderr);
}

await serverTest(["postgres"], "postgres(url): on a real server", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await using client = await openClient(server.url);
  const own = "SELECT pid FROM pg_stat_activity WHERE application_name = 'democracy'";
  await step("the connection closes after its last member", async () => {
    for (const each of POSTGRES_DRIVERS) {
      await assertShared(each, server.url, async () => (await client.query(own)).rows);
    }
  });
  await step("an idle connection lets the process end", () => assertEnds(POSTGRES_DRIVERS, server.url));
  await step("the options choose the table", async () => {
    const witness = postgres(server.url, { proofs: false, driver: pg, schema: "own", table: "records" });
    using _member = await join(witness);
    await witness.swap("k", undefined, "text", NEVER);
    assertEquals((await client.query("SELECT value FROM own.records")).rows, [{ value: "text" }]);
  });
  await step("the parameters of Prisma, libpq and hosted stores do no harm", async () => {
    const query = "schema=app&connection_limit=1&pool_timeout=0&pgbouncer=true&connect_timeout=9&socket_timeout=9&" +
      "sslaccept=accept_invalid_certs&max_idle_connection_lifetime=9&channel_binding=prefer&gssencmode=disable&" +
      "keepalives=1&supa=base-pooler.x";
    for (const each of POSTGRES_DRIVERS) {
      assertEquals(await outcomeOf(each, `${server.url}?${query}`, { schema: "_democracy" }), "works", each);
    }
    assertMatch(await outcomeOf(latest("postgres"), `${server.url}?other=1`), /"other"; remove that parameter/u);
  });
  await step("a demand for TLS never falls back, and the error names the remedy", async () => {
    for (const each of POSTGRES_DRIVERS) {
      assertMatch(await outcomeOf(each, `${server.url}?sslmode=require`), /sslmode=disable/u, each);
      const expected = each.startsWith("pg") ? /sslmode=disable/u : /^works$/u;
      for (const mode of ["allow", "prefer"]) {
        assertMatch(await outcomeOf(each, `${server.url}?sslmode=${mode}`), expected, `${each} ${mode}`);
      }
    }
  });
});

await serverTest(["redis"], "redis(url): on a real server", async ({ step }) => {
  await using server = await startRedis({ settings: { requirepass: "hunter2" } });
  const url = server.url.replace("//", "//:hunter2@");
  await using client = await io(new ioredis.Redis(url));
  const others = async (): Promise<string[]> => String(await client.call("CLIENT", "LIST")).trim().split("\n").slice(1);
  await step("the connection closes after its last member", async () => {
    await client.ping();
    for (const driver of REDIS_DRIVERS) await assertShared(driver, url, others);
  });
  await step("an idle connection lets the process end", () => assertEnds(REDIS_DRIVERS, url));
  await step("each member hears of the server's settings, also one that comes later", async () => {
    const witness = await witnessOf(latest("ioredis"), url);
    using first = await join(witness, "first");
    await witness.read("first", NEVER);
    using later = await join(witness, "later");
    await eventually(() => Promise.resolve(assertEquals([first.warnings.length, later.warnings.length], [1, 1])));
  });
  await step("a refused password is not in the error's cause", async () => {
    for (const driver of REDIS_DRIVERS) {
      const witness = await witnessOf(driver, url.replace("hunter2", "hunter3"));
      const error = await assertRejects(() => witness.read("k", NEVER), Error, "WRONGPASS");
      assert(error.cause !== undefined && !inspect(error, { depth: 9, showHidden: true }).includes("hunter3"), driver);
    }
    assertMatch(await outcomeOf(latest("ioredis"), url.replace("//:", "//")), /redis:\/\/:PASSWORD@HOST/u);
  });
});

await serverTest(["redis"], "redis(): a Redis Cluster", async ({ step }) => {
  const settings = { "cluster-enabled": "yes", "cluster-announce-ip": "127.0.0.1" };
  const [bus, otherBus] = [await freePort(), await freePort()];
  await using one = await startRedis({ settings: { ...settings, "cluster-port": `${bus}` } });
  await using other = await startRedis({ settings: { ...settings, "cluster-port": `${otherBus}` } });
  await using first = await io(new ioredis.Redis(one.url));
  await using second = await io(new ioredis.Redis(other.url));
  await first.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191);
  await second.call("CLUSTER", "ADDSLOTSRANGE", 8192, 16383);
  await second.call("CLUSTER", "MEET", one.host, one.port, bus);
  for (const client of [first, second]) {
    await eventually(async () => assertMatch(String(await client.call("CLUSTER", "INFO")), /cluster_state:ok/u));
  }
  await step("the URL of any node reaches every key", async () => {
    for (const driver of REDIS_DRIVERS) {
      const [writer, reader] = [await witnessOf(driver, one.url), await witnessOf(driver, other.url)];
      using _writer = await join(writer), _reader = await join(reader);
      await checkWitness(writer, { second: reader });
    }
  });
  await step("a cluster client of the package redis may still be connecting", async () => {
    for (const driver of REDIS_DRIVERS.filter((each) => each.startsWith("redis"))) {
      const cluster = (await import(`npm:${driver}`)).createCluster({ rootNodes: [{ url: one.url }] });
      const connected = cluster.on("error", () => {}).connect();
      assertEquals(await redis(cluster).read("missing", NEVER), undefined, driver);
      await connected;
      await (cluster.destroy ?? cluster.disconnect).call(cluster);
    }
  });
});

await serverTest(["postgres"], "postgres(url): a socket's directory may stand for the host", async () => {
  const folder = await Deno.makeTempDir();
  await Deno.chmod(folder, 0o777);
  try {
    await using server = await startPostgres({ settings: { unix_socket_directories: folder } });
    const url = `postgres://postgres@${encodeURIComponent(folder)}:${server.port}/postgres`;
    // The server has no rule for sockets, and says how it was reached.
    for (const each of POSTGRES_DRIVERS) assertMatch(await outcomeOf(each, url), /for host "\[local\]"/u, each);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

await serverTest(["postgres"], "postgres(url): the driver sends no query that nobody awaits", async () => {
  await using server = await startPostgres();
  let sent = "";
  const proxy = createServer((near) => {
    const far = connect(server.port, "127.0.0.1");
    near.on("data", (data) => sent += data).on("error", () => {}).pipe(far).on("error", () => {}).pipe(near);
  });
  await new Promise((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  const url = `postgres://postgres@127.0.0.1:${proxy.address().port}/postgres`;
  assertEquals(await outcomeOf(latest("postgres"), url).finally(() => proxy.close()), "works");
  assertEquals([sent.includes("democracy_witness"), sent.includes("typarray")], [true, false]);
});
