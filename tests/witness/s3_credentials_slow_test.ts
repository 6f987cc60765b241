/** Faults of the credential service, with each kind of cache that the SDK has had. The SDK's retries take seconds. */

import { assertEquals, assertRejects } from "@std/assert";
import { until } from "../../support/harness/waiting.ts";
import { importTested, oldest } from "../../support/base/versions.ts";
import { LIFE, startStore, stoppedDate } from "./s3_issuer.ts";

const MINUTE = 60_000;
const SDK = "@aws-sdk/client-s3";
/** Returns a time before the expiry at which a renewal is due. */
const renewalOf = (name) => (name === oldest(SDK) ? 4 : 80) * MINUTE;
/** The older ones cache failures, and the oldest also caches in each connection. */
const SDKS = Object.entries(await importTested(SDK)).map(([name, sdk]) => [name, sdk, renewalOf(name)]);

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
