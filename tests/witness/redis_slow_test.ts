import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { callStore } from "../../src/contracts/store_calls.ts";
import { DURABLE_REDIS, freePort, startRedis, startSentinel } from "../../support/harness/servers.ts";
import { until } from "../../support/harness/waiting.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { redis } from "../../src/witness/redis.ts";
import {
  CLUSTER_CLIENTS,
  connect,
  io,
  ioredis,
  nodeRedis,
  REDIS_CLIENTS,
  SENTINEL_CLIENTS,
  TUNED_CLIENTS,
} from "./redis_clients.ts";
import { abandon, attach, eventually, NEVER, serverTest } from "./support.ts";
import { join } from "./url_support.ts";

async function command(url: string, name: string, ...args: (string | number)[]): Promise<unknown> {
  await using client = await io(new ioredis.Redis(url));
  return await client.call(name, ...args);
}

async function checkClients(url: string, clients: typeof REDIS_CLIENTS, { step }: Deno.TestContext): Promise<void> {
  for (const [name, open] of Object.entries(clients)) {
    await step(name, async () => {
      await using one = await open(url);
      await using other = await open(url);
      await checkWitness(redis(one), { second: redis(other) });
    });
  }
}

await serverTest(["redis"], "redis(): every client keeps the contract", async (t) => {
  await using server = await startRedis();
  await checkClients(server.url, { ...REDIS_CLIENTS, ...TUNED_CLIENTS }, t);
});

await serverTest(["redis"], "redis(): the drivers publish no record among a command's arguments", async () => {
  await using server = await startRedis();
  for (const [name, driver] of [["ioredis", ioredis.Redis], ["node-redis", nodeRedis]] as const) {
    let published = "";
    const note = (message: unknown): void => void (published += Object(message).args.join(" "));
    using stack = new DisposableStack();
    subscribe(`tracing:${name}:command:start`, note);
    stack.defer(() => unsubscribe(`tracing:${name}:command:start`, note));
    const witness = redis(server.url, { driver });
    assert(await witness.swap(name, undefined, "first secret", NEVER));
    assert(await witness.swap(name, "first secret", "second secret", NEVER));
    assertEquals(await command(server.url, "GET", `democracy:${name}`), "second secret");
    assertEquals([published.includes("(hidden) (hidden)"), published.includes("secret")], [true, false], name);
  }
});

await serverTest(["redis"], "redis(): a client that turns Buffers into strings stores nothing", async () => {
  await using server = await startRedis();
  const evaluate = (...values: unknown[]) => command(server.url, "EVAL", ...values.map(String));
  const witness = redis({ status: "ready", defineCommand() {}, eval: evaluate } as never);
  await assertRejects(async () => await witness.swap("k", undefined, "text", NEVER), Error, "converted a Buffer");
  assertEquals(await command(server.url, "EXISTS", "democracy:k"), 0);
});

await serverTest(["redis"], "redis(): a client of Redis Cluster that reads from replicas keeps it too", async (t) => {
  const settings = { "cluster-enabled": "yes", "cluster-announce-ip": "127.0.0.1", "repl-diskless-sync-delay": "0" };
  // By default, the port of the cluster's bus is 10000 higher, among the ephemeral ones.
  const [bus, otherBus] = [await freePort(), await freePort()];
  await using primary = await startRedis({ settings: { ...settings, "cluster-port": `${bus}` } });
  await using replica = await startRedis({ settings: { ...settings, "cluster-port": `${otherBus}` } });
  await command(primary.url, "CLUSTER", "ADDSLOTSRANGE", 0, 16383);
  await command(replica.url, "CLUSTER", "MEET", primary.host, primary.port, bus);
  const id = String(await command(primary.url, "CLUSTER", "MYID"));
  await eventually(() => command(replica.url, "CLUSTER", "REPLICATE", id));
  await eventually(async () => {
    await command(primary.url, "INCR", "traffic");
    assertMatch(String(await command(primary.url, "CLUSTER", "SLOTS")), new RegExp(`,${replica.port},`));
    assertMatch(String(await command(replica.url, "CLUSTER", "INFO")), /cluster_state:ok/u);
  });
  await checkClients(primary.url, CLUSTER_CLIENTS, t);
});

await serverTest(
  ["redis"],
  "redis(): the key has a namespace after the client's prefix, and never expires",
  async () => {
    await using server = await startRedis();
    await using one = await io(new ioredis.Redis(server.url, { keyPrefix: "app:" }));
    await using other = await connect(nodeRedis.createClient({ url: server.url, keyPrefix: "app:" }));
    const text = "') redis.call('FLUSHALL') --";
    assert(await redis(one).swap(text, undefined, "", NEVER));
    assertEquals(await redis(other).swap(text, undefined, text, NEVER), false);
    assert(await redis(other).swap(text, "", text, NEVER));
    assertEquals(await command(server.url, "KEYS", "*"), [`app:democracy:${text}`]);
    assertEquals(await command(server.url, "TTL", `app:democracy:${text}`), -1);
    assertEquals([await redis(one).read(text, NEVER), redis(one).patient], [text, true]);
  },
);

await serverTest(["redis"], "redis(): a client of Sentinel keeps the contract", async (t) => {
  await using server = await startRedis();
  await using sentinel = await startSentinel(server);
  await checkClients(sentinel.url, SENTINEL_CLIENTS, t);
});

await serverTest(["redis"], "redis(): a replica is refused, also if it is writable or hides INFO", async () => {
  await using gone = await startRedis();
  await gone.stop();
  const replicaof = `${gone.host} ${gone.port}`;
  const variants: Record<string, string>[] = [{}, { "replica-read-only": "no" }, { "rename-command": "INFO hidden" }];
  for (const variant of variants) {
    await using replica = await startRedis({ settings: { replicaof, ...variant } });
    await using one = await io(new ioredis.Redis(replica.url, { enableReadyCheck: false }));
    await using other = await connect(nodeRedis.createClient({ url: replica.url }));
    for (const witness of [redis(one), redis(other)]) {
      await assertRejects(() => witness.read("k", NEVER), Error, "is a replica");
      await assertRejects(() => witness.swap("k", "other", "v", NEVER), Error, "is a replica");
    }
  }
});

await serverTest(["redis"], "redis(): a primary without its min-replicas-to-write is refused", async () => {
  await using server = await startRedis({ settings: { "min-replicas-to-write": "1" } });
  await using client = await io(new ioredis.Redis(server.url));
  await assertRejects(() => redis(client).read("k", NEVER), Error, "NOREPLICAS");
});

await serverTest(["redis"], "redis(): a full server still answers reads", async () => {
  await using server = await startRedis();
  await using client = await io(new ioredis.Redis(server.url));
  await redis(client).swap("k", undefined, "v", NEVER);
  await client.config("SET", "maxmemory", "1");
  assertEquals(await redis(client).read("k", NEVER), "v");
});

await serverTest(["redis"], "redis(): the documented commands suffice, and fewer give an error", async () => {
  await using server = await startRedis();
  await command(server.url, "ACL", "SETUSER", "app", "on", ">pw", "~democracy:*", "+eval", "+get", "+set", "+persist");
  await using client = await connect(nodeRedis.createClient({ url: server.url, username: "app", password: "pw" }));
  const witness = redis(client, { proofs: false });
  const warnings = await attach(witness);
  await checkWitness(witness);
  assertMatch(warnings.join("\n"), /^.*refuses CLIENT INFO.*$/u);
  await command(server.url, "ACL", "SETUSER", "app", "-set");
  await assertRejects(() => witness.swap("k", undefined, "v", NEVER), Error);
  await command(server.url, "ACL", "SETUSER", "app", "-eval");
  await assertRejects(() => witness.read("k", NEVER), Error, "NOPERM");
});

await serverTest(["redis"], "redis(): warns once of eviction and of missing persistence", async () => {
  const evicting = { maxmemory: "100mb", "maxmemory-policy": "allkeys-lru" };
  const cases: [Record<string, string>, string[]][] = [
    [evicting, ["allkeys-lru", "append-only"]],
    [{ save: "60 1" }, ["append-only"]],
    [{ ...DURABLE_REDIS, ...evicting }, ["allkeys-lru"]],
    [{ ...DURABLE_REDIS, ...evicting, maxmemory: "0" }, []],
    [{ ...DURABLE_REDIS, ...evicting, "maxmemory-policy": "volatile-lru" }, []],
  ];
  for (const [settings, expected] of cases) {
    await using server = await startRedis({ settings });
    const client = nodeRedis.createClient({ url: server.url });
    const witness = redis(client, { proofs: false });
    const warnings = await attach(witness);
    await assertRejects(() => witness.read("billing", NEVER), Error, "connect() has not been called");
    await using _ = await connect(client);
    for (let read = 0; read < 4; read++) await witness.read("billing", NEVER);
    assertEquals(warnings.map((warning) => /allkeys-lru|append-only/u.exec(warning)?.[0]), expected);
  }
});

await serverTest(["redis"], "redis(): calls that are aborted during an outage are never sent", async ({ step }) => {
  await using server = await startRedis();
  for (const [name, open] of Object.entries(REDIS_CLIENTS)) {
    await step(name, async () => {
      await using client = await open(server.url);
      const witness = redis(client);
      await witness.read("k", NEVER);
      await server.stop();
      await until("the client notices", () => "status" in client ? client.status !== "ready" : !client.isReady);
      for (let call = 0; call < 20; call++) {
        assert(await abandon((stop) => witness.swap("k", undefined, "late", stop)));
      }
      await server.start();
      assertEquals(await eventually(() => witness.read("k", NEVER)), undefined);
    });
  }
});

await serverTest(["redis"], "redis(): a copy of a client has its database and its login", async () => {
  await using server = await startRedis();
  for (const [name, open] of Object.entries(REDIS_CLIENTS)) {
    await using client = await open(`${server.url}/1`);
    await ("status" in client ? client.call("SELECT", 3) : client.select(3));
    const witness = redis(client, { proofs: false });
    using member = await join(witness);
    await witness.read(name, NEVER);
    client.eval = () => Promise.reject(new Error("the application's client was used"));
    assert(await witness.swap(name, undefined, "v", NEVER));
    assertEquals(await command(`${server.url}/3`, "GET", `democracy:${name}`), "v");
    assertEquals(member.warnings.filter((each) => each.includes("shares")), []);
    await client.select(4);
    delete client.eval;
    assertEquals(await redis(client).read(name, NEVER), undefined);
    await eventually(async () => assertEquals(await witness.read(name, NEVER), undefined));
    // An answer without a delay, because a call does not wait for a slow one.
    await witness.read(name, NEVER);
    Object.assign(client, { ["status" in client ? "call" : "sendCommand"]: () => Promise.resolve("id=1 db=5") });
    client.eval = () => Promise.reject(new Error("the application's client was used"));
    const limits = { clock: SYSTEM_CLOCK, timeout: 1000, signal: NEVER, priority: "voters" };
    await assertRejects(() => callStore(witness, limits, (store) => store.read(name)), Error, "client was used");
  }
  await using stack = new AsyncDisposableStack();
  const clients = await Promise.all(
    Object.values(REDIS_CLIENTS).map(async (open) => stack.use(await open(server.url))),
  );
  await Promise.all(clients.map((client) => client.ping()));
  await command(server.url, "CONFIG", "SET", "requirepass", "hunter2");
  for (const client of clients) {
    const witness = redis(client, { proofs: false });
    using member = await join(witness);
    assertEquals(await witness.read("k", NEVER), undefined);
    assertMatch(member.warnings.join(), /could not connect with the client's options/u);
  }
  await using refused = await io(new ioredis.Redis(server.url, { password: "wrong" }));
  await assertRejects(() => redis(refused).read("k", NEVER), Error, "WRONGPASS");
});
