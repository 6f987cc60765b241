import { assertEquals, assertRejects } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:http";
import { S3_KIND } from "../../src/witness/s3/kind.ts";
import { driver, refusal } from "./s3_support.ts";
import { NEVER } from "./support.ts";

// The SDK must find nothing but the mock, whatever this machine has.
for (const name of Object.keys(Deno.env.toObject())) if (name.startsWith("AWS_")) Deno.env.delete(name);
Deno.env.set("AWS_EC2_METADATA_DISABLED", "true");
Deno.env.set("AWS_CONFIG_FILE", `${import.meta.dirname}/missing`);
Deno.env.set("AWS_SHARED_CREDENTIALS_FILE", `${import.meta.dirname}/missing`);
Deno.env.set("AWS_MAX_ATTEMPTS", "1");

const MISSING = refusal(404, "NoSuchKey");

/** Plays a container's credential service, which issues KEY1, KEY2 and so on, and an empty bucket. */
async function startStore({ login = "", sdk = driver } = {}) {
  const store = { issued: 0, reply: MISSING, keys: [] };
  const server = createServer(({ url, headers }, response) => {
    if (url === "/credentials") {
      const Expiration = new Date(Date.now() + 6 * 3_600_000).toISOString();
      response.end(
        JSON.stringify({ AccessKeyId: `KEY${++store.issued}`, SecretAccessKey: "s", Token: "t", Expiration }),
      );
      return;
    }
    store.keys.push(/Credential=(\w+)/u.exec(headers.authorization)[1]);
    if (store.reply === undefined) response.destroy();
    else response.writeHead(store.reply.status, { connection: "close", ...store.reply.headers }).end(store.reply.body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${server.address().port}`;
  Deno.env.set("AWS_CONTAINER_CREDENTIALS_FULL_URI", `${origin}/credentials`);
  const connector = S3_KIND.through(sdk)(S3_KIND.readUrl(`s3://${login}bucket?endpoint=${origin}`, "URL"), {});
  const connect = () => {
    const closing = new AbortController();
    const link = connector.open({ closed: closing.signal, connectingTime: 60_000, warn() {} });
    return { read: () => link.read("key", NEVER), [Symbol.dispose]: () => closing.abort() };
  };
  return Object.assign(store, {
    connect,
    async readOnNewConnection() {
      using connection = connect();
      await connection.read();
    },
    [Symbol.dispose]() {
      server.close();
      server.closeAllConnections();
    },
  });
}

Deno.test("s3: connections fetch the credentials once, together and one after another", async () => {
  using store = await startStore();
  await Promise.all([store.readOnNewConnection(), store.readOnNewConnection()]);
  await store.readOnNewConnection();
  assertEquals([store.issued, store.keys], [1, ["KEY1", "KEY1", "KEY1"]]);
});

Deno.test("s3: an outage of the store costs no new credentials", async () => {
  using store = await startStore();
  for (store.reply of [refusal(503, "SlowDown"), refusal(500, "InternalError"), undefined]) {
    await assertRejects(() => store.readOnNewConnection());
  }
  store.reply = MISSING;
  await store.readOnNewConnection();
  assertEquals(store.issued, 1);
});

Deno.test("s3: rejected credentials are replaced, and the new ones are shared", async () => {
  for (
    const reply of [refusal(400, "TokenRefreshRequired"), refusal(401, "Unauthorized"), refusal(403, "AccessDenied")]
  ) {
    using store = await startStore();
    using late = store.connect();
    store.reply = reply;
    await assertRejects(() => store.readOnNewConnection());
    store.reply = MISSING;
    await store.readOnNewConnection();
    store.reply = reply;
    await assertRejects(() => late.read());
    store.reply = MISSING;
    await store.readOnNewConnection();
    assertEquals(store.keys, ["KEY1", "KEY2", "KEY1", "KEY2"]);
  }
});

Deno.test("s3: a fetch of credentials that hangs does not hold up the next connection", async () => {
  const asked = Promise.withResolvers();
  const providers = [
    () => {
      asked.resolve();
      return new Promise(() => {});
    },
    () => Promise.resolve({ accessKeyId: "SECOND", secretAccessKey: "s" }),
  ];
  class S3Client extends driver.S3Client {
    constructor(config) {
      super({ credentialDefaultProvider: () => providers.shift(), ...config });
    }
  }
  using store = await startStore({ sdk: { ...driver, S3Client } });
  {
    using hanging = store.connect();
    hanging.read();
    await asked.promise;
  }
  using _ = store.connect();
  assertEquals(providers, [], "the next connection should have a provider of its own");
  await store.readOnNewConnection();
  assertEquals(store.keys, ["SECOND"]);
});

Deno.test("s3: every client is destroyed with the last connection", async () => {
  const open = new Set();
  class S3Client extends driver.S3Client {
    constructor(config) {
      super(config);
      open.add(this);
    }
    destroy() {
      open.delete(this);
      super.destroy();
    }
  }
  using store = await startStore({ sdk: { ...driver, S3Client } });
  await Promise.all([store.readOnNewConnection(), store.readOnNewConnection()]);
  assertEquals(open.size, 0);
});

Deno.test("s3: the URL's login comes before the SDK's credentials", async () => {
  using store = await startStore({ login: "OWN:secret@" });
  await store.readOnNewConnection();
  assertEquals([store.issued, store.keys], [0, ["OWN"]]);
});
