/** Parameters as the drivers read them, and as earlier releases did. */

import { assertEquals, assertMatch } from "@std/assert";
import { startRedis } from "../../support/harness/servers.ts";
import { serverTest } from "./support.ts";
import { outcomeOf, REDIS_DRIVERS } from "./url_support.ts";

await serverTest(["redis"], "URLs: a + in the parameter password is a plus or a space", async () => {
  for (const requirepass of ["a+b", "a b"]) {
    await using server = await startRedis();
    const admin = new (await import("npm:ioredis@6")).Redis(server.url);
    await admin.config("SET", "requirepass", requirepass).finally(() => admin.disconnect());
    for (const driver of REDIS_DRIVERS) {
      assertEquals(await outcomeOf(driver, `${server.url}?password=a+b`), "works", driver);
      assertMatch(await outcomeOf(driver, `${server.url}?password=a+c`), /WRONGPASS/u);
    }
  }
});
