/** Faults of the credential service, with each kind of cache that the SDK has had. The SDK's retries take seconds. */

import { assertEquals, assertRejects } from "@std/assert";
import { importOlder } from "../../support/harness/older_packages.ts";
import { until } from "../../support/harness/waiting.ts";
import { LIFE, startStore, stoppedDate } from "./s3_issuer.ts";
import { driver } from "./s3_support.ts";

const MINUTE = 60_000;
/** Each SDK, and a time before the expiry at which a renewal is due. The oldest also caches in each connection. */
const SDKS = [
  ["the oldest supported SDK", await importOlder("@aws-sdk/client-s3@3.700.0"), 4 * MINUTE],
  ["an SDK that caches failures", await importOlder("@aws-sdk/client-s3@3.965.0"), 80 * MINUTE],
  ["the pinned SDK", driver, 80 * MINUTE],
];

/** Wraps an SDK, and counts the fetches of credentials that have ended, however they did. */
function counting(sdk) {
  const counted = { ...sdk, fetches: 0 };
  counted.S3Client = class extends sdk.S3Client {
    constructor(config) {
      super(config);
      if (config.credentials !== undefined) return;
      const { credentials } = this.config;
      this.config = { ...this.config, credentials: (options) => credentials(options).finally(() => counted.fetches++) };
    }
  };
  return counted;
}

for (const [name, sdk, lead] of SDKS) {
  Deno.test(`s3, ${name}: a failed fetch of credentials is tried again`, async () => {
    using store = await startStore({ sdk });
    using connection = store.connect();
    store.issuer = "down";
    await assertRejects(() => connection.read());
    store.issuer = "up";
    await connection.read();
    await store.readOnNewConnection();
    assertEquals(store.keys, ["KEY1", "KEY1"]);
  });

  for (const fault of ["down", "silent"]) {
    Deno.test(`s3, ${name}: a renewal at an issuer that is ${fault} fails no call, and is tried again`, async () => {
      using date = stoppedDate();
      const counted = counting(sdk);
      using store = await startStore({ sdk: counted, isSts: fault === "silent" });
      using connection = store.connect();
      await connection.read();

      store.issuer = fault;
      date.now += LIFE - 4 * MINUTE;
      await connection.read();
      await until("the renewal has failed", () => counted.fetches === 2, MINUTE);
      await connection.read();

      store.issuer = "up";
      date.now += 20 * MINUTE;
      await connection.read();
      assertEquals(store.keys, ["KEY1", "KEY1", "KEY1", "KEY2"]);
    });
  }

  Deno.test(`s3, ${name}: an open connection gets new credentials before the old ones expire`, async () => {
    using date = stoppedDate();
    const counted = counting(sdk);
    using store = await startStore({ sdk: counted });
    using connection = store.connect();
    await connection.read();
    date.now += LIFE - lead;
    await connection.read();
    await until("the renewal has ended", () => counted.fetches === 2, MINUTE);
    await connection.read();
    assertEquals([store.issued, store.keys], [2, ["KEY1", "KEY1", "KEY2"]]);
  });
}
