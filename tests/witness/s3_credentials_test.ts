import { assertEquals, assertRejects } from "@std/assert";
import { CredentialCache } from "../../src/witness/s3/credentials.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { LIFE, MISSING, startStore, stoppedDate } from "./s3_issuer.ts";
import { driver, refusal } from "./s3_support.ts";

const MINUTE = 60_000;

Deno.test("s3: connections fetch the credentials once, together and one after another", async () => {
  using store = await startStore();
  await Promise.all([store.readOnNewConnection(), store.readOnNewConnection()]);
  await store.readOnNewConnection();
  assertEquals([store.issued, store.keys], [1, ["KEY1", "KEY1", "KEY1"]]);
});

Deno.test("s3: an outage of the store costs no new credentials", async () => {
  using store = await startStore();
  for (store.reply of [refusal(503, "SlowDown"), refusal(500, "InternalError"), "reset"]) {
    await assertRejects(() => store.readOnNewConnection());
  }
  store.reply = MISSING;
  await store.readOnNewConnection();
  assertEquals(store.issued, 1);
});

Deno.test("s3: valid credentials outlast a silent store", async () => {
  using store = await startStore();
  await store.readOnNewConnection();
  Object.assign(store, { issuer: "down", reply: "silence" });
  {
    using unanswered = store.connect();
    unanswered.read().catch(() => {});
    await until("the store has the request", () => store.keys.length === 2);
  }
  store.reply = MISSING;
  await store.readOnNewConnection();
  assertEquals(store.keys, ["KEY1", "KEY1", "KEY1"]);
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

Deno.test("s3: a call whose token the store calls expired is repeated with a new one", async () => {
  Deno.env.set("AWS_MAX_ATTEMPTS", "2");
  using _restore = { [Symbol.dispose]: () => Deno.env.set("AWS_MAX_ATTEMPTS", "1") };
  using store = await startStore();
  using connection = store.connect();
  await connection.read();
  store.expired = "KEY1";
  await connection.read();
  await store.readOnNewConnection();
  assertEquals(store.keys, ["KEY1", "KEY1", "KEY2", "KEY2"]);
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

/** A cache before an issuer whose credentials carry the number of their fetch. */
function cacheFor(life) {
  const issuer = { fetches: 0, isDown: false, answers: undefined };
  const cache = new CredentialCache((options) => {
    assertEquals(options, { forceRefresh: true });
    const expiration = life === Infinity ? undefined : new Date(Date.now() + life);
    const number = ++issuer.fetches;
    if (issuer.isDown) return Promise.reject(new Error("down"));
    return Promise.resolve(issuer.answers).then(() => ({ number, expiration }));
  });
  /** Resolves with the number that a call gets, and the number of fetches once the background has settled. */
  const call = async () => {
    const { number } = await cache.get();
    await sleep(0);
    return [number, issuer.fetches];
  };
  return { issuer, call };
}

Deno.test("s3: credentials are renewed with a quarter of their life left, or five minutes", async () => {
  using date = stoppedDate();
  for (const [life, renewedAfter] of [[LIFE, 270 * MINUTE], [15 * MINUTE, 10 * MINUTE], [2 * MINUTE, 10_000]]) {
    const { call } = cacheFor(life);
    await call();
    date.now += renewedAfter - 1;
    assertEquals(await call(), [1, 1]);
    date.now += 1;
    assertEquals([await call(), await call()], [[1, 2], [2, 2]], `the call that begins a renewal does not wait`);
  }
});

Deno.test("s3: credentials without an expiry are fetched once", async () => {
  using date = stoppedDate();
  const { call } = cacheFor(Infinity);
  await call();
  date.now += 1000 * LIFE;
  assertEquals(await call(), [1, 1]);
});

Deno.test("s3: a failing issuer is asked every 10 s, and fails no call while the credentials are valid", async () => {
  using date = stoppedDate();
  const { issuer, call } = cacheFor(LIFE);
  await call();
  issuer.isDown = true;
  date.now += LIFE - MINUTE;
  assertEquals([await call(), await call()], [[1, 2], [1, 2]]);
  date.now += 9999;
  assertEquals(await call(), [1, 2]);
  date.now += 1;
  assertEquals([await call(), await call()], [[1, 3], [1, 3]]);
  date.now += MINUTE - 10_000;
  await assertRejects(call, Error, "down");
  issuer.isDown = false;
  assertEquals(await call(), [5, 5]);
});

Deno.test("s3: a call waits for the renewal of credentials that are about to expire, but not every call", async () => {
  using date = stoppedDate();
  for (const [life, gap] of [[50_000, 10_000], [8000, 4000]]) {
    const { call } = cacheFor(life);
    await call();
    date.now += gap - 1;
    assertEquals(await call(), [1, 1]);
    date.now += 1;
    assertEquals([await call(), await call()], [[2, 2], [2, 2]]);
  }
});

Deno.test("s3: a renewal that never ends is tried again after 30 s", async () => {
  using date = stoppedDate();
  const { issuer, call } = cacheFor(LIFE);
  await call();
  issuer.answers = new Promise(() => {});
  date.now += LIFE - 10 * MINUTE;
  assertEquals(await call(), [1, 2]);
  issuer.answers = undefined;
  date.now += 29_999;
  assertEquals(await call(), [1, 2]);
  date.now += 1;
  assertEquals([await call(), await call()], [[1, 3], [3, 3]]);
});

Deno.test("s3: an issuer that takes over 30 s still renews the credentials", async () => {
  using date = stoppedDate();
  const { issuer, call } = cacheFor(LIFE);
  await call();
  const slow = Promise.withResolvers();
  issuer.answers = slow.promise;
  date.now += LIFE - 10 * MINUTE;
  await call();
  issuer.answers = new Promise(() => {});
  date.now += 35_000;
  assertEquals(await call(), [1, 3]);
  slow.resolve();
  await sleep(0);
  assertEquals(await call(), [2, 3]);
});

/** Starts two calls, each of which waits for a fetch of its own. */
function twoFetches(date) {
  const { issuer, call } = cacheFor(LIFE);
  const [first, second] = [0, 35_000].map((delay) => {
    date.now += delay;
    const { promise, resolve } = Promise.withResolvers();
    issuer.answers = promise;
    const fetch = { answer: resolve, got: undefined };
    call().then(([number]) => fetch.got = number);
    return fetch;
  });
  return { call, first, second };
}

Deno.test("s3: a late answer does not replace the credentials of a later fetch", async () => {
  using date = stoppedDate();
  const { call, first, second } = twoFetches(date);
  for (const { answer } of [second, first]) {
    answer();
    await sleep(0);
  }
  assertEquals(await call(), [2, 2]);
});

Deno.test("s3: a call whose fetch hangs takes the credentials of another fetch", async () => {
  using date = stoppedDate();
  for (const [answering, number] of [["first", 1], ["second", 2]]) {
    const fetches = twoFetches(date);
    fetches[answering].answer();
    await sleep(0);
    await sleep(0);
    assertEquals([fetches.first.got, fetches.second.got], [number, number]);
  }
});
