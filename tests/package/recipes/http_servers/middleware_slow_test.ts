/** The snippets that need no build, through a follower and through a hand-over. */

import { assertEquals } from "@std/assert";
import { sampleOf } from "../../../../support/base/full_run.ts";
import { PACKAGES, SNIPPETS, startSnippet, WITH_MIDDLEWARE, writeSnippet } from "./middleware.ts";
import { assertDrains, assertExits, assertForwards, assertUsual } from "./scenes.ts";
import { ORIGIN, Service } from "./service.ts";

Deno.test("the snippets of docs/guides/http-servers.md forward and drain", async (t) => {
  await using service = new Service();
  await service.prepare(PACKAGES);
  for (const [name, { cookies = [] }] of sampleOf(SNIPPETS, "Express", "Hono")) {
    await t.step(name, async () => {
      const pair = await startSnippet(service, name, ...WITH_MIDDLEWARE[name]);
      assertUsual(await assertForwards(service, pair), cookies);
      await assertDrains(service, pair);
      if (name === "Fastify") await service.logged("closed", pair.leader);
      const { status, origin } = await service.order(pair.follower, "without a member");
      assertEquals([status, origin], [503, ORIGIN], "a browser should be able to read the 503");
    });
  }

  await t.step("Fastify exits although a request hangs", async () => {
    writeSnippet(service, "Fastify");
    const { leader, follower } = await service.startPair(["node", "server.mjs"], { TIME_LIMIT: "4000" });
    const hanging = service.order(follower, "slow");
    await service.logged("slow", leader);
    service.open("close");
    Deno.kill(follower.pid, "SIGTERM");
    await assertExits(service, follower);
    assertEquals((await hanging).status, "ECONNRESET");
  });
});
